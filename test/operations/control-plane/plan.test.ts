import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { plan } from "../../../src/cli/commands/plan.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/** The plan of a stack whose service calls one of its manifests. */
async function printedPlan(...flags: string[]): Promise<string> {
  const directory = temporaryDirectory();
  const [file, manifest] = [join(directory, "Pulumi.x.yaml"), join(directory, "reports.yaml")];
  writeFileSync(
    manifest,
    "{ apiVersion: v1, kind: Service, metadata: { name: reports }, spec: { ports: [{ port: 80 }] } }",
  );
  writeFileSync(
    file,
    `config:
  quorum:controlPlane:
    mode: kubeadm
    clusterName: shop
    kubernetesVersion: 1.37.2
    hosts: { one: { address: 192.0.2.1 } }
    ssh: { agent: true }
  quorum:images: { registry: registry.example.com }
  quorum:manifests: { reports: { files: [${manifest}] } }
  quorum:services:
    web: { image: caddy, port: 8080, calls: [reports], ingress: { hostname: shop.example.com } }
  quorum:ingress: { controller: traefik }
  quorum:monitoring: { alertmanager: { unattended: true } }
`,
  );
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  expect(await plan(["--stack", "x", "--config-file", file, "--offline", ...flags])).toBe(0);
  return write.mock.calls.map(([text]) => String(text)).join("");
}

test("a call of a manifest's Service does not stop the plan", async () => {
  expect(await printedPlan()).toContain("FIREWALL RULES");
});

test("--json has the hostnames", async () => {
  expect(JSON.parse(await printedPlan("--json"))).toMatchObject({ hostnames: ["shop.example.com"] });
});
