import { expect } from "vitest";
import { binaryPath } from "../../../../src/local/toolchain/index.ts";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { blockWith } from "../../../support/code-blocks.ts";
import type { Step } from "../journey/journey.ts";
import { secretKeys } from "../journey/shop.ts";
import { patiently, type Story } from "./story.ts";

const fromManual = (text: string): string => blockWith("docs/delivery/previews.md", text);
const stack = "--stack pr-1 --config-file Pulumi.preview.yaml";
const hostname = "pr-1.preview.example.com";
const kubectl = binaryPath("kubernetes", "kubectl");

const secrets = secretKeys.map((key) => `${key}: value-of-previews\n`).join("");

const patch = (object: string, fields: object): string =>
  `patch ${object} --dry-run=server --type merge -p ${shellQuote(JSON.stringify(fields))}`;
const annotate = (annotation: string): string => `annotate ingress web --dry-run=server ${annotation}`;

/** Tries a pod that Pod Security admits, unless `fields` change that. */
function pod(image: string, fields: object = {}): string {
  const securityContext = {
    ...{ runAsNonRoot: true, allowPrivilegeEscalation: false },
    ...{ capabilities: { drop: ["ALL"] }, seccompProfile: { type: "RuntimeDefault" } },
  };
  const spec = {
    priorityClassName: "quorum-preemptible",
    containers: [{ name: "a", image, securityContext }],
    ...fields,
  };
  return `run a --image ${image} --dry-run=server --overrides ${shellQuote(JSON.stringify({ spec }))}`;
}

const official = `docker.io/library/redis@sha256:${"a".repeat(64)}`;

/** Requests of kubectl, each with the reason of its refusal. */
const forbidden = (namespace: string, productionImage: string): (readonly [string, string])[] => [
  [`label namespace ${namespace} --dry-run=server pod-security.kubernetes.io/enforce-`, "cannot patch"],
  ["create namespace other --dry-run=server", "cannot create"],
  [pod(official, { hostNetwork: true }), "violates PodSecurity"],
  [pod(official, { priorityClassName: "quorum-critical" }), "must have the PriorityClass"],
  [pod(productionImage), "only run its own builds"],
  ["get secrets -n apps", "cannot list"],
  ["get configmaps -n quorum-system", "cannot list"],
  ["label deployment web --dry-run=server --overwrite quorum.dev/stack=prod", "that of a lasting stack"],
  ["get nodes", "cannot list"],
  ["get --raw /api/v1/namespaces/monitoring/pods/prometheus-0/log", "cannot get"],
  ["get --raw /api/v1/namespaces/monitoring/services/victoria-logs:9428/proxy/", "cannot get"],
  ["get --raw /api/v1/namespaces/registry/pods/built-images-0/portforward", "cannot get"],
  ["delete networkpolicy quorum-preview --dry-run=server", "cannot delete"],
  ["delete resourcequota quorum --dry-run=server", "cannot delete"],
  ["delete rolebinding quorum-traefik --dry-run=server", "what the administrator has prepared"],
  [
    `create rolebinding a --dry-run=server --clusterrole cluster-admin --serviceaccount ${namespace}:web`,
    "not currently held",
  ],
  ["create rolebinding a --dry-run=server --role quorum:preview --serviceaccount apps:web", "its own ServiceAccounts"],
  [patch("ingress web", { spec: { rules: [{ host: "shop.example.com" }] } }), "hostnames of its template"],
  [patch("ingress web", { spec: { rules: [{}] } }), "hostnames of its template"],
  [patch("ingress web", { spec: { tls: [{ hosts: ["shop.example.com"] }] } }), "hostnames of its template"],
  ["create ingress a --dry-run=server --default-backend web:8080", "default backend"],
  [`create ingress a --dry-run=server --rule '${hostname}/a"=web:8080'`, "a quote or a space"],
  [annotate("nginx.ingress.kubernetes.io/server-alias=shop.example.com"), "only have annotations"],
  [annotate("nginx.ingress.kubernetes.io/auth-url=http://web.apps:8080"), "only have annotations"],
  [annotate("nginx.ingress.kubernetes.io/auth-secret=apps/web"), "only have annotations"],
  [annotate("cert-manager.io/common-name=shop.example.com"), "only have annotations"],
  ["create secret generic a --dry-run=server --from-literal tls.crt=a", "its own certificate"],
  ["create service externalname a --dry-run=server --external-name web.apps", "type ClusterIP"],
  [patch("service web", { spec: { type: "NodePort" } }), "type ClusterIP"],
  [patch("endpoints web", { subsets: [] }), "cannot patch"],
];

/** What the pods of a preview must not reach. */
const closed = [
  "db.apps:5432",
  "web.apps:8080",
  "built-images.registry:5000",
  "prometheus.monitoring:9090",
  "victoria-logs.monitoring:9428",
];

const connect = `for (const target of process.argv.slice(1)) {
  const [host, port] = target.split(":");
  const end = (result) => (console.log(target, result), socket.destroy());
  const socket = net.connect({ host, port, timeout: 5000 }, () => end("open")).on("timeout", () => end("closed"));
}`;

/** A pull request of the shop gets an environment, from a clone that has only the credential of previews. */
export function previewStep(step: Step, { fixture: { shop } }: Story): void {
  step("a preview answers over HTTPS, reaches nothing of production, and leaves nothing", async () => {
    const generated = "  quorum:security: { generatedSecrets: { session: { keys: [key] } } }\n";
    shop.write({
      "Pulumi.preview.yaml": fromManual("quorum:ephemeral").replace("namespaces: 3", "namespaces: 1") + generated,
    });
    await shop.shown(fromManual("credentials create"));
    const pool = /preview-\S+(?=-1\n)/.exec(await shop.kubectl("get namespaces -o name"))?.[0] ?? expect.fail();
    const ci = await shop.quickClone();
    ci.write({ "../ci.kubeconfig": shop.read(".quorum/ci.kubeconfig"), ".quorum/secrets.preview.yaml": secrets });
    const login = "unset SSH_AUTH_SOCK; export CI=true KUBECONFIG=$PWD/../ci.kubeconfig";
    const inCi = (lines: string) => ci.shown(`${login}\n${lines}`);
    const ask = (request: string) => ci.typed(`${login}\n${kubectl} -n ${pool}-1 ${request} 2>&1 || true`);
    const inRegistry = (proxyPath: string): Promise<string> => {
      const script = `fetch("http://127.0.0.1:5000/v2/${proxyPath}").then((r) => r.text()).then(console.log)`;
      return shop.kubectl(`exec -n ${pool} built-images-0 -- node -e '${script}'`);
    };

    await ci.release("proposed");
    const output = await inCi(`chmod 600 .quorum/secrets.preview.yaml\n${fromManual("quorum up")}`);
    expect(output).not.toMatch(/forbidden/i);
    expect(await shop.curl(`https://${hostname}`)).toBe("proposed");
    expect(await shop.curl(`--retry 5 https://${hostname}/orders`)).toBe("[]");
    expect(await inCi(`npx quorum status ${stack}\nnpx quorum logs web ${stack}`)).toContain("the shop is open");
    expect(await inCi(`npx quorum output --markdown ${stack}`)).toContain(hostname);
    expect(await ci.exits(1, `${login}\nnpx quorum up ${stack.replace("pr-1", "pr-2")}`)).toContain("pr-1");

    const image = await shop.kubectl("get deployment web -n apps -o jsonpath={..containers[0].image}");
    expect(await ask(pod(official))).toContain("created");
    const wrong: string[] = [];
    for (const [request, reason] of forbidden(`${pool}-1`, image)) {
      const answer = await ask(request);
      if (!answer.includes(reason)) wrong.push(`${request}: ${answer}`);
    }
    expect(wrong).toEqual([]);
    const repository = `tenants/${pool}-1/quorum/web`;
    expect(JSON.parse(await inRegistry("_catalog"))).toEqual({ repositories: [repository] });
    expect(await inRegistry("quorum/web/tags/list")).toContain("DENIED");
    expect(await inRegistry(`${repository}/manifests/${image.replace(/.*@/, "")}`)).toContain("MANIFEST_UNKNOWN");

    const connections = await inCi(
      `npx quorum exec web ${stack} -- node -e ${shellQuote(connect)} db:5432 ${closed.join(" ")}`,
    );
    for (const line of ["db:5432 open", ...closed.map((target) => `${target} closed`)])
      expect(connections).toContain(`${line}\n`);

    await inCi("npx quorum ephemeral prune --stack preview --older-than 0h --engine direct");
    expect(await ask("get pods,secrets,pvc,ingresses,certificates")).toContain("No resources found");
    expect(await shop.kubectl(`get configmaps -n ${pool} -o name`)).toBe("configmap/kube-root-ca.crt\n");
    expect(await inRegistry(`${repository}/tags/list`)).not.toContain("digest-");
    await expect.poll(() => shop.kubectl("get pv"), patiently).not.toContain(pool);
  });
}
