const http = require("node:http");
http.createServer((_, response) => response.end("version 0")).listen(8080);
