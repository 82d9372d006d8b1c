import { createServer } from "node:http";

const name = process.env.NAME ?? "world";

createServer((request, response) => {
  console.log(request.method, request.url);
  response.end(`Hello, ${name}!\n`);
}).listen(8080);

process.on("SIGTERM", () => process.exit());
