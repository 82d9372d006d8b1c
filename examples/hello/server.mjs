import { createServer } from "node:http";

const name = process.env.NAME ?? "world";

const server = createServer((request, response) => {
  console.log(request.method, request.url);
  response.end(`Hello, ${name}!\n`);
}).listen(8080);

process.on("SIGTERM", () => server.close(() => process.exit()));
