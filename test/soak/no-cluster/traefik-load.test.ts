import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect, type TLSSocket } from "node:tls";
import { expect, it, onTestFinished, vi } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { ensurePart } from "../../../src/local/toolchain/programs.ts";
import { parseQuantity } from "../../../src/plan/objects/index.ts";
import { mapLimited } from "../../../src/system/concurrency.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { ownCertificate } from "../../support/own-certificate.ts";
import { ask, listen, namespace, startTraefik } from "../support/real-traefik.ts";

const [hostname, connections] = ["shop.example.com", 5000];
const server = parseConfig({
  edition: 5,
  monitoring: { alertmanager: { unattended: true } },
  ingress: { controller: "traefik", expose: { hostPorts: true } },
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    hosts: { a: { address: "192.0.2.11", cpus: 2, memoryMiB: 3820, diskGiB: 39 } },
  },
});

async function exchange(socket: TLSSocket, text: string): Promise<string> {
  socket.write(text);
  return String(await once(socket, "data"));
}

it(
  "the Traefik of a server with 4 GiB holds 5,000 WebSockets below its memory limit",
  { timeout: 600_000 },
  async () => {
    await ensurePart("traefik", console.log);
    const app = createServer((_, response) => response.end()).on("upgrade", (_, socket) => {
      socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
      socket.pipe(socket).on("error", () => undefined);
    });
    const { cert, key } = ownCertificate(hostname);
    const data = { "tls.crt": btoa(cert), "tls.key": btoa(key) };
    const { httpPort, httpsPort, adminPort, pid, container } = await startTraefik({
      services: { shop: { port: 80, ingress: { hostname, path: "/", api: "Ingress", tls: { secretName: "shop" } } } },
      pods: { shop: [await listen(app)] },
      others: { secrets: [{ metadata: { name: "shop", namespace }, type: "kubernetes.io/tls", data }] },
      settings: { resources: server.traefik?.resources },
    });
    await vi.waitFor(async () => expect((await ask(httpPort, hostname, "/")).status).toBe(308), hangMillis);

    const sockets: TLSSocket[] = [];
    onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
    await mapLimited(Array.from({ length: connections }), 50, async () => {
      const socket = connect({ host: "127.0.0.1", port: httpsPort, servername: hostname, ca: cert });
      sockets.push(socket);
      const upgrade = `GET / HTTP/1.1\r\nHost: ${hostname}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n`;
      expect(await exchange(socket, upgrade)).toMatch(/^HTTP\/1.1 101/);
    });
    const message = "x".repeat(1000);
    await mapLimited(sockets, 50, async (socket) => expect(await exchange(socket, message)).toBe(message));

    // The peak includes the program's own pages, which the kernel could drop.
    const peakMiB = Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;
    const limitMiB = (parseQuantity(container.resources.limits["memory"]) ?? 0) / 2 ** 20;
    console.info(`${connections} WebSockets: at most ${Math.round(peakMiB)} of ${limitMiB} MiB`);
    expect(peakMiB).toBeLessThan(0.95 * limitMiB);
    expect((await ask(adminPort, "localhost", "/ping")).status).toBe(200);
  },
);
