import { writeFileSync } from "node:fs";
import { expect } from "vitest";
import { findProgram, install } from "../../../../src/local/packages.ts";
import { binaryPath } from "../../../../src/local/toolchain/index.ts";
import { dnsSolver } from "../../../../src/plan/ingress/dns-challenges.ts";
import { mapValues, shellQuote } from "../../../../src/plan/util/index.ts";
import { ensureDir } from "../../../../src/system/paths.ts";
import { delegated, file } from "../../../e2e/support/rented/internet.ts";
import { fromSharing } from "../../../e2e/support/rented/sharing-guide.ts";
import { blockWith } from "../../../support/code-blocks.ts";
import type { Step } from "../journey/journey.ts";
import { secretKeys } from "../journey/shop.ts";
import { patiently } from "../one-server/story.ts";
import { presented, type Story, visit } from "./story.ts";

const { zone, nameserver } = delegated;
const [token, wrongToken] = ["the key of the test zone", "the key of no zone"].map((text) => btoa(text));
const setToken = (value = ""): string => `echo ${value} | npx quorum secret set ingress.acme.dns.token`;
const preview = `pr-1.preview.${zone}`;

/** The settings of each provider, as the manual's table has them. */
const providers = {
  cloudflare: {},
  route53: { accessKeyID: "the-key-id", region: "eu-central-1" },
  digitalocean: {},
  cloudDNS: { project: "shop" },
  azureDNS: { clientID: "a", tenantID: "b", subscriptionID: "c", resourceGroupName: "d" },
  acmeDNS: { host: "https://auth.example.com" },
} as const;

/** BIND, which accepts updates of the zone's TXT records with the token. `private` has no address, so no request reaches it at port 80. */
async function startNameserver({ fixture: { shop, internet }, server }: Story): Promise<void> {
  const answer = (): Promise<string> => shop.typed(`getent ahostsv4 ${preview} || true`);
  await install(() => (findProgram("named") === undefined ? ["bind9"] : []), console.log);
  if ((await shop.typed("ip address show dev lo")).includes(nameserver)) return;
  await shop.typed(`ip address add ${nameserver}/32 dev lo`);
  const directory = ensureDir(file("bind"));
  const records = [`@ SOA ns hostmaster 1 60 60 600 1`, "@ NS ns", `ns A ${nameserver}`];
  const wildcards = ["shop", "preview"].map((name) => `*.${name} A ${server.address}`);
  writeFileSync(`${directory}/zone`, ["$TTL 1", ...records, ...wildcards, ""].join("\n"));
  writeFileSync(
    `${directory}/named.conf`,
    `options {
  directory "${directory}"; pid-file none; session-keyfile none; recursion no; dnssec-validation no; notify no;
  listen-on { ${nameserver}; }; listen-on-v6 { none; };
};
controls { };
key acme { algorithm hmac-sha256; secret "${token}"; };
zone "${zone}" { type primary; file "zone"; update-policy { grant acme zonesub TXT; }; };
`,
  );
  internet.run(findProgram("named") ?? "named", "-g", "-c", `${directory}/named.conf`);
  await expect.poll(answer, patiently).toContain(server.address);
}

/** `acme.dns`, with RFC 2136. */
export function dnsSteps(step: Step, story: Story): void {
  const { shop } = story.fixture;

  step("a wrong token is named, and the right one gives a wildcard, and a name that port 80 cannot prove", async () => {
    await startNameserver(story);
    shop.edit({
      "ingress/acme/dns": {
        ...{ provider: "rfc2136", token: { secure: "unset" }, zones: [zone], wildcards: [`*.preview.${zone}`] },
        settings: { nameserver, tsigKeyName: "acme", tsigAlgorithm: "HMACSHA256" },
      },
      "services/web/ingress/hostname": ["shop.example.com", `*.shop.${zone}`, `private.${zone}`],
    });
    await shop.commit();
    const refusal = await shop.exits(1, `${setToken(wrongToken)}\nnpx quorum up --timeout 45`);
    expect(refusal).toContain("quorum:ingress.acme.dns");
    expect(refusal).toMatch(/\*\.shop\.example\.org: .*DNS update failed/);
    const output = await shop.shown(`${setToken(token)}\nnpx quorum up`);
    for (const secret of [token, wrongToken]) expect(refusal + output).not.toContain(secret);
    for (const name of [`any.shop.${zone}`, `private.${zone}`]) expect(await visit(story, name)).toBe("first");
    expect((await presented(story, `any.shop.${zone}`)).subjectAltName).toBe(`DNS:*.shop.${zone}`);
  });

  step("a colleague deploys without the token, and each provider's issuer passes cert-manager's webhook", async () => {
    const clone = await shop.quickClone();
    await clone.shown("npx quorum up");
    expect(await shop.kubectl("get secret quorum-dns-token -n cert-manager -o jsonpath={.data.token}")).toBe(
      btoa(token ?? ""),
    );
    const tryWith = (solver: object): Promise<string> => {
      const patch = shellQuote(JSON.stringify({ spec: { acme: { solvers: [solver] } } }));
      return shop.kubectl(`patch clusterissuer letsencrypt --dry-run=server --type merge -p ${patch} 2>&1 || true`);
    };
    const solvers = mapValues(providers, (settings: Record<string, string>, provider) =>
      dnsSolver({ provider: provider as keyof typeof providers, zones: [zone], settings }),
    );
    // The server would warn of a field that the schema lacks.
    for (const solver of Object.values(solvers)) expect(await tryWith(solver)).toMatch(/^\S+ patched.*\n$/);
    expect(await tryWith({ dns01: { cloudflare: {} } })).toContain("admission webhook");
  });

  step("a preview has the shared certificate, and gets neither the token, nor its key, nor another name", async () => {
    const fromManual = (text: string): string => blockWith("docs/delivery/previews.md", text);
    const template = fromManual("quorum:ephemeral")
      .replace("namespaces: 3", "namespaces: 1")
      .replace("example.com", zone);
    await shop.withKeys({ "services/web/ingress/hostname": "shop.example.com" }, () =>
      shop.shown(`rm -f Pulumi.staging.yaml\n${fromSharing("new staging")}`),
    );
    shop.write({ "Pulumi.preview.yaml": template });
    await shop.shown(fromManual("credentials create"));
    const namespace = /preview-\S+-1(?=\n)/.exec(await shop.kubectl("get namespaces -o name"))?.[0] ?? expect.fail();
    const ci = await shop.quickClone();
    const secrets = secretKeys.map((key) => `${key}: value-of-previews\n`).join("");
    ci.write({ "../ci.kubeconfig": shop.read(".quorum/ci.kubeconfig"), ".quorum/secrets.preview.yaml": secrets });
    const login = "unset SSH_AUTH_SOCK; export CI=true KUBECONFIG=$PWD/../ci.kubeconfig";
    await ci.shown(`${login}\nchmod 600 .quorum/secrets.preview.yaml\n${fromManual("quorum up")}`);
    expect(await shop.curl(`https://${preview}`)).toBe("first");
    expect((await presented(story, preview)).subjectAltName).toBe(`DNS:*.preview.${zone}`);
    expect(await shop.curl(`-o /dev/null -w '%{redirect_url}' http://${preview}/a`)).toBe(`https://${preview}/a`);
    expect(await shop.kubectl(`get certificates -n ${namespace} -o name`)).toBe("");

    const ask = (request: string) =>
      ci.typed(`${login}\n${binaryPath("kubernetes", "kubectl")} ${request} 2>&1 || true`);
    const certify = (host: string): string =>
      `patch ingress web -n ${namespace} --dry-run=server --type merge -p '{"spec":{"tls":[{"hosts":["${host}"],"secretName":"a"}]}}'`;
    expect(await ask(certify(preview))).toContain("patched");
    for (const host of [`*.preview.${zone}`, `private.${zone}`, zone])
      expect(await ask(certify(host))).toContain("hostnames of its template");
    for (const place of ["cert-manager", "ingress"])
      expect(await ask(`get secrets -n ${place}`)).toContain("cannot list");
    expect(await ask("get secret quorum-dns-token -n cert-manager")).toContain("cannot get");
    for (const kind of ["certificates", "certificaterequests", "issuers", "orders", "challenges"])
      expect(await ask(`auth can-i create ${kind} -n ${namespace}`)).toBe("no\n");

    const without = { "ingress/acme/dns/wildcards": undefined };
    expect(await shop.withKeys(without, () => shop.exits(1, "npx quorum up"))).toContain("ingress.wildcards");
    await ci.shown(`${login}\nnpx quorum ephemeral prune --stack preview --older-than 0h --engine direct`);
  });
}
