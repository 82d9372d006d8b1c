import { expect, test } from "vitest";
import { stackOnHosts } from "../../../src/operations/control-plane/stack-on-hosts.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { formatPlan, planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { merge } from "../../../src/plan/objects/index.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { items } from "../../support/fake-api/requests.ts";
import { type Sections, stackSections } from "../../support/stack-sections.ts";

const config = parseConfig(
  merge(stackSections("rented"), { controlPlane: { hosts: { "cp-a": { sshAddress: "203.0.113.11" } } } }) as Sections,
);

async function page(...volumes: object[]) {
  if (config.controlPlane.mode !== "kubeadm") throw new Error("the stack has hosts");
  const onHosts = await stackOnHosts(
    config,
    fakeClient(() => items(volumes)),
  );
  return formatPlan(planControlPlane(config.controlPlane), "text", undefined, 22, undefined, onHosts);
}

test("the plan lists the ports to open, and DNS records with the public addresses", async () => {
  const text = await page();
  expect(text).toMatch(/80, 443 +TCP +all nodes +anywhere/);
  expect(text).toMatch(/51830 +UDP +all hosts +all hosts/);
  for (const name of ["k8s", "pay", "grafana"])
    expect(text).toMatch(new RegExp(`${name}.example.com +203.0.113.11, 192.0.2.12, 192.0.2.13`));
});

test("a volume is lost with its host, and with any host while that is unknown", async () => {
  expect(await page()).toMatch(/cp-a; cp-b; cp-c .* those placed there[^]*only copy .* apps\/db-data/);
  const nodeSelectorTerms = [{ matchExpressions: [{ key: "kubernetes.io/hostname", values: ["cp-b"] }] }];
  const spec = {
    hostPath: { path: "/data" },
    claimRef: { namespace: "apps", name: "db-data" },
    nodeAffinity: { required: { nodeSelectorTerms } },
  };
  const lines = (await page({ spec, status: { phase: "Bound" } })).split("\n");
  expect(lines.filter((line) => line.includes("db-data"))).toEqual([expect.stringMatching(/^ +cp-b +work/)]);
});

test("a name that only redirects needs a DNS record too", async () => {
  const annotations = { "nginx.ingress.kubernetes.io/from-to-www-redirect": "true" };
  const [name = ""] = Object.keys(config.services).filter(
    (each) => String(config.services[each]?.ingress?.hostname) === "pay.example.com",
  );
  const sections = merge(stackSections("rented"), { services: { [name]: { ingress: { annotations } } } }) as Sections;
  expect((await stackOnHosts(parseConfig(sections))).hostnames).toContain("www.pay.example.com");
});
