// Hosts outside the cluster: HTTP at the ports 9987, 9988 and 9984, an echo at 9986, and at 9985 TLS with a certificate that no one trusts.
// Arguments: the files of that certificate and of its key. It prints what it sees.
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as net from "node:net";
import * as tls from "node:tls";

const [cert, key] = process.argv.slice(2).map((file) => readFileSync(file));

for (const port of [9987, 9988, 9984])
  http.createServer((request, response) => response.end(`host ${request.headers.host}`)).listen(port);

net
  .createServer((socket) => socket.on("error", () => {}).on("data", (data) => socket.end(`echo ${data}`)))
  .listen(9986);

const SNICallback = (name, done) => (console.log(`name ${name}`), done(null));
tls
  .createServer({ cert, key, SNICallback })
  .on("tlsClientError", ({ message }) => console.log(message))
  .listen(9985, () => console.log("listening"));
