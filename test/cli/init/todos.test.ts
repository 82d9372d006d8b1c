import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { mergeLayers } from "../../../src/config/extends.ts";
import { create, description, offline, runInClone } from "./on-server.ts";

const Dockerfile = 'FROM node:24\nARG DEPLOY_KEY\nRUN npm run build\nUSER 1000\nEXPOSE 3000\nCMD ["node", "web.js"]\n';
const own = { build: ".", ports: ["3000"] };
const services = {
  web: { build: ".", ports: ["8080:3000"], env_file: ".env" },
  mail: { ...own, environment: { SMTP_HOST: "smtp.example.org", SMTP_PORT: "587" } },
  relay: { ...own, environment: { SMTP_HOST: "192.0.2.25", SMTP_PORT: "587" } },
  routed: { ...own, labels: ["traefik.http.routers.a.rule=Host(`a.example.com`)"] },
  privileged: { ...own, privileged: true },
  processes: { ...own, pid: "host" },
  memory: { ...own, ipc: "host" },
  network: { build: ".", network_mode: "host" },
  capable: { ...own, cap_add: ["NET_ADMIN"] },
  gpu: { ...own, gpus: "all" },
};
const placeholders = {
  DIRECTORY: "/app/uploads",
  "ADDRESS/32": "192.0.2.25/32",
  "NAME: VALUE": "NEXT_PUBLIC_MAP_TOKEN: public",
  NAME: "other.example.com",
};

/** The TODOs of a stack file, each with the service below it. */
function todosOf(text: string): { service: string; todo: string }[] {
  const joined = text.replaceAll(/\n *# {3}/g, " ");
  return [...joined.matchAll(/^ *# TODO: (.*)\n(?=(?: *#.*\n)* *([\w-]+):)/gm)].map(([, todo = "", service = ""]) => ({
    service,
    todo,
  }));
}

/** The keys that a TODO spells out. */
function keysOf(todo: string): Record<string, unknown> | undefined {
  const [, start] = /: (\w+: [[{].*)/.exec(todo.replace(/add to outbound: (\{.*?\})/, "add: outbound: [$1]")) ?? [];
  if (start === undefined) return undefined;
  const filled = Object.entries(placeholders).reduce((text, [name, value]) => text.replace(name, value), start);
  return parse(`{ ${filled.replace(/( or ingress|;).*/, "").replaceAll(" and ", ", ")} }`);
}

test("a production stack passes its policy with the keys of each TODO", async () => {
  const files = {
    Dockerfile,
    "compose.yaml": JSON.stringify({ services }),
    ".env": "NEXT_PUBLIC_MAP_TOKEN=pk.0123456789\n",
    ".dockerignore": ".quorum\n.env\n",
  };
  const created = await create(description("16 64000000 411000000"), files);
  expect(created.code, created.text).toBe(0);
  const text = readFileSync(created.file, "utf8");
  const stack = parse(text);
  const followed = todosOf(text).flatMap(({ service, todo }) => {
    const keys = keysOf(todo);
    if (keys === undefined) return [];
    const [all, name] =
      "args" in keys
        ? [stack.config["quorum:images"].builds, service]
        : [stack.config["quorum:services"], service === "config" ? "web" : service];
    all[name] = mergeLayers([all[name], keys]);
    const [, exception] = /quorum:policy.exceptions: (.*)/.exec(todo) ?? [];
    if (exception !== undefined) stack.config["quorum:policy"].exceptions.push(parse(exception));
    return Object.keys(keys);
  });
  expect(new Set(followed)).toEqual(
    new Set(["outbound", "volumes", "args", "ingress", "expose", "container", "pod", "podSecurity"]),
  );
  const policy = await runInClone("policy --stack prod", { ...files, "Pulumi.prod.yaml": stringify(stack) }, offline);
  expect(policy.code, policy.text).toBe(0);
  expect(policy.text).not.toContain("plain text");
});
