import { afterAll, beforeAll, expect, test } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, list } from "../../e2e/support/quorum.ts";

const stack = new OwnStack("levels");
const node = (script: string) => ["node", "-e", script];
/** Responds with what it reads on its node, as root. */
const agent = `require("node:http").createServer((_, answer) =>
  answer.end(process.getuid() + " " + require("node:fs").readdirSync("/var/log").includes("pods"))).listen(3000)`;
/** Relays the agent's response, calling it by the short name that it would have in the same namespace. */
const between = `require("node:http").createServer(async (_, answer) =>
  answer.end("the agent says " + (await (await fetch("http://agent:3000")).text()))).listen(80)`;
const client = `require("node:http").createServer(async (_, answer) =>
  answer.end(await (await fetch("http://between")).text())).listen(3000)`;

const services = {
  agent: {
    image: "node",
    kind: "DaemonSet",
    podSecurity: "privileged",
    user: "root",
    port: 3000,
    command: node(agent),
    volumes: { logs: { mountPath: "/var/log", hostPath: "/var/log", readOnly: true } },
  },
  between: { image: "node", podSecurity: "baseline", user: "root", port: 80, command: node(between), calls: ["agent"] },
  client: { image: "node", port: 3000, command: node(client), calls: ["between"] },
};

beforeAll(async () => {
  await ensureImages(["node"], console.log);
  await stack.up({ services });
}, 900_000);
afterAll(() => stack.down(), 600_000);

test("pods with a less restrictive level run in namespaces of that level, and are called by their short names", async () => {
  const page = () => kubectl(["get", "--raw", `/api/v1/namespaces/${stack.apps}/services/client:3000/proxy/`]);
  expect(await eventually("the client's page", 60, page)).toBe("the agent says 0 true");
  const levels = {
    [stack.apps]: "restricted",
    [`${stack.apps}-baseline`]: "baseline",
    [`${stack.apps}-privileged`]: "privileged",
  };
  for (const [namespace, level] of Object.entries(levels)) {
    const answer = await kubectl(["get", "namespace", namespace, "--output", "json"]);
    const { metadata } = JSON.parse(answer) as { metadata: { labels: Record<string, string> } };
    expect(metadata.labels["pod-security.kubernetes.io/enforce"]).toBe(level);
    expect(await list("pods", namespace)).toHaveLength(1);
  }
});
