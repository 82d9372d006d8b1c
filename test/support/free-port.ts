import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";

/** Below Kubernetes' NodePorts (from 30000 on) and Linux's ephemeral ports (from 32768 on). */
const [first, last] = [20_000, 29_999];
let next = randomInt(first, last);

/**
 * An unused loopback port, for a process whose port has to be configured. No other process gets it by chance before
 * that one listens.
 */
export async function freePort(): Promise<number> {
  const port = next;
  next = port === last ? first : port + 1;
  const server = createServer().listen(port, "127.0.0.1");
  try {
    await once(server, "listening");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return freePort();
    throw error;
  }
  server.close();
  await once(server, "close");
  return port;
}
