import type { RequestListener } from "node:http";
import { expect, test } from "vitest";
import { startCompanyProxy } from "../../support/company-proxy.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";

const runInClone = installedCopy();

/** Runs a first `up`. The registries, behind a proxy on loopback, answer with the status of a path. */
async function firstUp(statusOf: (path: string) => number, images: object = {}, kubernetesVersion = "1.37.2") {
  let isInstalled = false;
  await fakeKubectl();
  await fakeSsh((_, script) => {
    isInstalled ||= /^echo quorum-step$/m.test(script);
    return !isInstalled && /^sed .+ \S+admin\.conf\b/m.test(script)
      ? { code: 0, text: "quorum-operation\n" }
      : undefined;
  });
  const answer: RequestListener = ({ url = "", headers }, response) =>
    void response.writeHead(statusOf(`${headers.host}${url}`), { "docker-content-digest": "sha256:0" }).end();
  const hosts = ["registry.k8s.io", "registry-1.docker.io", "mirror.example.com"];
  const { url, caFile } = await startCompanyProxy(Object.fromEntries(hosts.map((host) => [host, answer])));
  const stack = {
    edition: 3,
    controlPlane: {
      mode: "kubeadm",
      kubernetesVersion,
      clusterName: "shop",
      ssh: { agent: true },
      hosts: { a: { address: "192.0.2.11" } },
    },
    images,
    monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false }, victoriaLogs: { enabled: true } },
  };
  const files = { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n" };
  const { text } = await runInClone("up --stack live --timeout 5", files, { HTTPS_PROXY: url, SSL_CERT_FILE: caFile });
  return { text, isInstalled };
}

test("images that do not exist stop the first up before any host step", async () => {
  const { text, isInstalled } = await firstUp(
    (path) => (/victoria-logs|v1\.37\.99/.test(path) ? 404 : 200),
    {},
    "1.37.99",
  );
  expect(isInstalled, text).toBe(false);
  expect(text).toMatch(/kubernetesVersion is 1.37.99, but .*kube-apiserver:v1.37.99/);
  expect(text).toMatch(/victoria-logs:v\S+ does not exist.*quorum:images.unavailable/);
});

test("neither a skipped image nor an unclear answer stops it", async () => {
  const statuses = Object.entries({ "victoria-logs": 404, etcd: 401, pause: 403, coredns: 429, "kube-proxy": 500 });
  const statusOf = (path: string): number => statuses.find(([name]) => path.includes(name))?.[1] ?? 200;
  const { text, isInstalled } = await firstUp(statusOf, { unavailable: ["victoria-logs"] });
  expect(isInstalled, text).toBe(true);
});

test("with a mirror, only an image that it lacks too stops it", async () => {
  fakeProgram("docker", "exit 1");
  const statusOf = (path: string): number => (/victoria-logs|^registry.*manifests/.test(path) ? 404 : 200);
  const { text, isInstalled } = await firstUp(statusOf, { mirror: "mirror.example.com" });
  expect(text).toContain("image victoria-logs cannot be pulled");
  expect(isInstalled).toBe(false);
});
