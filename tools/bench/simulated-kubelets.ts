import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { kubeletPort, nodeAt, pagesPath } from "./simulated-addresses.ts";

/**
 * Serves the kubelet address of each simulated node. The content comes from kwok, whose server has one address and a path
 * for each node, while Prometheus scrapes all kubelets at the same path.
 *
 * A separate process, as it runs in the network of a local host: `node simulated-kubelets.ts URL-OF-KWOK KEY CERTIFICATE`.
 */
const [kwok = "", key = "", certificate = ""] = process.argv.slice(2);

/** cAdvisor samples every 10 to 15 seconds and returns the same values in between. */
const sameMillis = 10_000;
const pages = new Map<string, { readonly at: number; readonly text: Promise<string> }>();

async function query(node: string): Promise<string> {
  const response = await fetch(`${kwok}${pagesPath}/${node}`);
  if (!response.ok) throw new Error(`kwok answers ${response.status} for ${node}`);
  return response.text();
}

function pageOf(node: string): Promise<string> {
  const known = pages.get(node);
  if (known !== undefined && Date.now() - known.at < sameMillis) return known.text;
  const text = query(node);
  pages.set(node, { at: Date.now(), text });
  return text;
}

createServer({ key: readFileSync(key), cert: readFileSync(certificate) }, ({ socket }, response) => {
  pageOf(nodeAt(socket.localAddress ?? "")).then(
    (text) => response.writeHead(200, { "content-type": "text/plain; version=0.0.4" }).end(text),
    (error: unknown) => response.writeHead(502).end((error as Error).message),
  );
}).listen(kubeletPort, "0.0.0.0");
