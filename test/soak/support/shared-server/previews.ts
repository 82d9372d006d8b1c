import { afterAll, expect, test } from "vitest";
import { binaryPath } from "../../../../src/local/toolchain/index.ts";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";
import { blockWith } from "../../../support/code-blocks.ts";

const fromManual = (text: string): string => blockWith("docs/delivery/previews.md", text);
const stack = "--stack pr-1 --config-file Pulumi.preview.yaml";
const hostname = "pr-1.preview.example.com";
const kubectl = binaryPath("kubernetes", "kubectl");

const secrets = [
  "web.PAYMENT_KEY",
  "web.DB_PASSWORD",
  "worker.PAYMENT_KEY",
  "worker.DB_PASSWORD",
  "db.POSTGRES_PASSWORD",
]
  .map((key) => `services.${key.replace(".", ".secrets.env.")}: value-of-previews\n`)
  .join("");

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

/** A pull request of the shop gets an environment, from a clone that has only the credential of previews. */
export function previews({ shop }: { readonly shop: SmallShop }): void {
  let ci: SmallShop | undefined;
  let pool = "";
  const inCi = async (lines: string): Promise<string> =>
    (await ci?.shown(`unset SSH_AUTH_SOCK; export CI=true KUBECONFIG=$PWD/../ci.kubeconfig\n${lines}`)) ?? "";
  const ask = (request: string): Promise<string> => inCi(`${kubectl} -n ${pool}-1 ${request} 2>&1 || true`);
  const inRegistry = (proxyPath: string): Promise<string> => {
    const script = `fetch("http://127.0.0.1:5000/v2/${proxyPath}").then((r) => r.text()).then(console.log)`;
    return shop.kubectl(`exec -n ${pool} built-images-0 -- node -e '${script}'`);
  };
  afterAll(() => ci?.discard());

  test("a preview with its database answers over HTTPS", async () => {
    const generated = "  quorum:security: { generatedSecrets: { session: { keys: [key] } } }\n";
    shop.write({
      "Pulumi.preview.yaml": fromManual("quorum:ephemeral").replace("namespaces: 3", "namespaces: 1") + generated,
    });
    pool = /in (\S+)-1/.exec(await shop.shown(fromManual("credentials create")))?.[1] ?? "";
    await shop.commit();
    ci = await shop.quickClone();
    ci.write({ "../ci.kubeconfig": shop.read(".quorum/ci.kubeconfig"), ".quorum/secrets.preview.yaml": secrets });
    await ci.release("proposed");
    const output = await inCi(`chmod 600 .quorum/secrets.preview.yaml\n${fromManual("quorum up")}`);
    expect(output).toContain(`https://${hostname}`);
    expect(output).toContain("stored in the cluster");
    expect(output).not.toMatch(/forbidden/i);
    expect(await shop.curl(`https://${hostname}`)).toBe("proposed");
    expect(await shop.curl(`--retry 5 https://${hostname}/orders`)).toContain("0 ordered");
    expect(await inCi(`npx quorum status ${stack}\nnpx quorum logs web ${stack}`)).toContain("the shop is open");
    expect(await inCi(`npx quorum output --markdown ${stack}`)).toContain(hostname);
    await expect(inCi(`npx quorum up ${stack.replace("pr-1", "pr-2")}`)).rejects.toThrow("all are taken, by pr-1");
  });

  test("its credential is refused whatever would reach production", async () => {
    const image = await shop.kubectl("get deployment web -n apps -o jsonpath={..containers[0].image}");
    expect(await ask(pod(official))).toContain("created");
    for (const [request, reason] of forbidden(`${pool}-1`, image))
      expect.soft(await ask(request), request).toContain(reason);
    expect(JSON.parse(await inRegistry("_catalog"))).toEqual({ repositories: [`tenants/${pool}-1/quorum/web`] });
    expect(await inRegistry("quorum/web/tags/list")).toContain("DENIED");
    expect(await inRegistry(`tenants/${pool}-1/quorum/web/manifests/${image.replace(/.*@/, "")}`)).toContain(
      "MANIFEST_UNKNOWN",
    );
  });

  test("its pods connect to their own database, and to nothing of production", async () => {
    const closed = [
      "db.apps:5432",
      "web.apps:8080",
      "built-images.registry:5000",
      "prometheus.monitoring:9090",
      "victoria-logs.monitoring:9428",
    ];
    const script = `for (const target of process.argv.slice(1)) {
  const [host, port] = target.split(":");
  const end = (result) => (console.log(target, result), socket.destroy());
  const socket = net.connect({ host, port, timeout: 5000 }, () => end("open")).on("timeout", () => end("closed"));
}`;
    const output = await inCi(
      `npx quorum exec web ${stack} -- node -e ${shellQuote(script)} db:5432 ${closed.join(" ")}`,
    );
    for (const line of ["db:5432 open", ...closed.map((target) => `${target} closed`)]) expect(output).toContain(line);
  });

  test("pruning it leaves no secret, volume, image or record", async () => {
    expect(await inCi("npx quorum ephemeral prune --stack preview --older-than 0h --engine direct")).toContain("pr-1");
    expect(await ask("get pods,secrets,pvc,ingresses,certificates")).toContain("No resources found");
    expect(await shop.kubectl(`get configmaps -n ${pool} -o name`)).toBe("configmap/kube-root-ca.crt\n");
    expect(await inRegistry(`tenants/${pool}-1/quorum/web/tags/list`)).not.toContain("digest-");
    await expect.poll(() => shop.kubectl("get pv"), { timeout: 120_000, interval: 2000 }).not.toContain(pool);
  });
}
