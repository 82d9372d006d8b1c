import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "node:tls";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { gatewayOf } from "../../../src/local/hosts.ts";
import { ensureImages } from "../../../src/local/local-images.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { connectFrom } from "../../e2e/support/pod-network.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { certManagerKinds } from "../support/cert-manager-kinds.ts";
import { Certifier, solverImage } from "../support/certifier.ts";
import { projectRoot } from "../../../src/system/paths.ts";

const host = "certified-1";
const address = "10.210.0.82";
const issuer = "letsencrypt";
/** cert-manager renews a certificate after two thirds of its lifetime. */
const validSeconds = 240;
/** Serves the files of its pod, such as the one with its hostname. */
const service = {
  image: "busybox",
  command: ["httpd", "-f", "-p", "8080"],
  port: 8080,
  replicas: 1,
  resources: { cpuMillis: 10, memoryMiB: 16 },
};
const off = { enabled: false };
const sections = {
  ingress: { controller: "traefik" },
  services: {
    shop: { ...service, ingress: { hostname: ["shop.example.com", "www.shop.example.com"], tls: { issuer } } },
    cart: {
      ...service,
      ingress: {
        hostname: "shop.example.com",
        path: "/cart",
        rewritePath: "/",
        tls: { secretName: "shop-tls", issuer },
      },
    },
    blog: { ...service, ingress: { hostname: "blog.example.com", tls: { issuer } } },
  },
  monitoring: { prometheus: off, metricsServer: off },
};

let own: OwnHosts;
let certifier: Certifier | undefined;
let balancer: ChildProcess | undefined;

beforeAll(async () => {
  own = await OwnHosts.make({ name: "certified", hosts: { [host]: address }, enforcePolicies: true });
  const program = join(projectRoot, "src/local/load-balancer.ts");
  balancer = spawn(process.execPath, [program, own.kubeconfig, address], { stdio: "ignore" });
  await own.up();
  // An air-gapped environment has a mirror of the registries that its images are from.
  const name = "cert-manager-acmesolver";
  expect(await ensureImages([name], console.log, { [name]: { ...solverImage, recipe: name } })).toEqual([]);
  const mirror = `http://${gatewayOf(own.hosts)}:${registryPort}`;
  const hosts = `server = "${mirror}"\n[host."${mirror}"]\n  capabilities = ["pull", "resolve"]\n`;
  await own.ssh(host, `cd /etc/containerd/certs.d; mkdir quay.io; printf '%s' '${hosts}' > quay.io/hosts.toml`);
  const kinds = (await certManagerKinds()).flatMap((file) => ["--filename", file]);
  await own.kubectl(["apply", "--server-side", ...kinds]);
  await own.kubectl(["wait", "--for=condition=Established", ...kinds]);
  certifier = await Certifier.start({ kubeconfig: own.kubeconfig, address: "127.0.0.1", validSeconds });
  const acme = {
    server: certifier.directory,
    caBundle: Buffer.from(certifier.serverCertificate).toString("base64"),
    privateKeySecretRef: { name: "authority-account" },
    solvers: [{ http01: { ingress: { ingressClassName: "traefik" } } }],
  };
  const clusterIssuer = {
    apiVersion: "cert-manager.io/v1",
    kind: "ClusterIssuer",
    metadata: { name: issuer },
    spec: { acme },
  };
  await own.kubectl(["apply", "--filename", "-"], stringify(clusterIssuer));
  own.change({ sections });
  await own.up();
});

afterAll(async () => {
  certifier?.stop();
  balancer?.kill("SIGKILL");
  await own.remove();
});

interface Served {
  readonly names: readonly string[];
  readonly serial: string;
  /** The service's response body. */
  readonly body: string;
}

/** A request from a client that trusts only this CA. */
function ask(name: string, path = "/etc/hostname"): Promise<Served> {
  return new Promise((resolve, reject) => {
    const place = { host: "127.0.0.1", port: 443, servername: name, ca: certifier?.root, timeout: 5000 };
    let answer = "";
    const socket = connect(place, () =>
      socket.write(`GET ${path} HTTP/1.1\r\nHost: ${name}\r\nConnection: close\r\n\r\n`),
    );
    socket.setEncoding("utf8").on("data", (part: string) => (answer += part));
    socket.on("timeout", () => socket.destroy(new Error("no response in 5 s"))).on("error", reject);
    let served = { names: [] as string[], serial: "" };
    socket.on("secureConnect", () => {
      const { subjectaltname = "", serialNumber } = socket.getPeerCertificate();
      served = { names: subjectaltname.split(", ").map((one) => one.replace("DNS:", "")), serial: serialNumber };
    });
    socket.on("end", () => resolve({ ...served, body: answer.split("\r\n\r\n")[1]?.trim() ?? "" }));
  });
}

const issued = (name: string) =>
  eventually(`a certificate for ${name}`, 180, () => ask(name)).catch((error: unknown) => {
    throw new Error(certifier?.output(), { cause: error });
  });

test("HTTP-01 challenges yield one certificate for both names of a service, and a separate one for another service", async () => {
  const both = ["shop.example.com", "www.shop.example.com"];
  const [shop, www, blog] = await Promise.all([...both, "blog.example.com"].map(issued));
  expect(shop?.names.toSorted()).toEqual(both);
  expect(shop?.body).toMatch(/^shop-/);
  expect(www?.serial).toBe(shop?.serial);
  expect(blog?.names).toEqual(["blog.example.com"]);
  expect((await ask("shop.example.com", "/cart/etc/hostname")).body).toMatch(/^cart-/);
});

test("the NetworkPolicy for the ACME challenge allows no other connection", async () => {
  const pods = ["get", "pods", "--namespace", "apps", "--selector"];
  const of = (app: string, path: string) => own.kubectl([...pods, `app=${app}`, "--output", `jsonpath={${path}}`]);
  const [uid, ip] = [await of("shop", ".items[0].metadata.uid"), await of("cart", ".items[0].status.podIP")];
  expect(await connectFrom(uid, [{ ip, port: 8080 }], 1500)).toEqual([false]);
});

test("a certificate is renewed before it expires, and no request fails in the meantime", async () => {
  const first = await issued("shop.example.com");
  const end = Date.now() + 2 * validSeconds * 1000;
  const serials = new Set([first.serial]);
  // The second certificate is served beyond the expiry of the first.
  while (serials.size < 3 && Date.now() < end) {
    serials.add((await ask("shop.example.com")).serial);
    await sleep(250);
  }
  expect(serials.size).toBe(3);
});
