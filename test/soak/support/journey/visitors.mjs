// Requests the first page twice a second, and orders once a second, on new connections and without retries. Each visit is a line of JSON.
// Arguments: the site's URL, the file for the visits, a file whose deletion ends the program, and for HTTPS the file of the CA.
import { randomUUID } from "node:crypto";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { createSecureContext } from "node:tls";

const [url, visitsFile, runningFile, caFile] = process.argv.slice(2);
const secureContext = caFile && createSecureContext({ ca: readFileSync(caFile) });
const end = Date.now() + 2 * 3_600_000;

function request(path) {
  return new Promise((resolve, reject) => {
    const options = { agent: false, secureContext, signal: AbortSignal.timeout(20_000) };
    (caFile ? https : http).get(url + path, options, resolve).on("error", reject);
  });
}

async function visit(order) {
  const began = Date.now();
  const answer = await request(order === undefined ? "/" : `/order?${order}`)
    .then(async (response) => ({ status: response.statusCode, text: await text(response) }))
    .catch((error) => ({ status: 0, text: error.code ?? error.message }));
  appendFileSync(visitsFile, `${JSON.stringify({ began, ended: Date.now(), order, ...answer })}\n`);
}

for (let turn = 0; existsSync(runningFile) && Date.now() < end; turn++) {
  void visit();
  if (turn % 2 === 0) void visit(randomUUID());
  await sleep(500);
}
