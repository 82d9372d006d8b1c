import * as pulumi from "@pulumi/pulumi";
import { expect, it } from "vitest";
import { Connections } from "../../../components/platform/connections.ts";
import { Workload } from "../../../components/workload/workload.ts";
import { record } from "../../support/recorder.ts";

interface Rule {
  readonly from?: readonly object[];
  readonly to?: readonly object[];
  readonly ports?: readonly { readonly port: number }[];
}
interface Spec {
  readonly ingress?: readonly Rule[];
  readonly egress?: readonly Rule[];
}

const base = { namespace: "shop", image: "registry.example.com/a:1" };
const inNamespace = (name: string) => ({ matchLabels: { "kubernetes.io/metadata.name": name } });
const podsOf = (app: string) => ({ namespaceSelector: inNamespace("shop"), podSelector: { matchLabels: { app } } });

it.each([true, false])("allows the listed connections of workloads, at both ends (preview %s)", async (preview) => {
  const made = await record(
    () => {
      const database = new Workload("database", { ...base, port: 5432 });
      const web = new Workload("web", { ...base, port: 8080 });
      const monitoring = { namespace: "monitoring" };
      const workloads = [{ workload: web, calls: [database], exposedTo: ["outside" as const, monitoring] }];
      new Connections("shop", { namespace: pulumi.output("shop"), workloads });
    },
    { preview },
  );
  const specOf = (name: string) => made.get(`shop-apps-${name}`).inputs["spec"] as Spec;
  expect(specOf("default-deny")).toEqual({ podSelector: {}, policyTypes: ["Ingress", "Egress"] });
  expect(specOf("service-web")).toMatchObject({
    ingress: [
      {
        from: [{ ipBlock: { cidr: "0.0.0.0/0" } }, { namespaceSelector: inNamespace("monitoring") }],
        ports: [{ port: 8080 }],
      },
    ],
    egress: [{ to: [podsOf("database")], ports: [{ port: 5432 }] }],
  });
  expect(specOf("service-database")).toMatchObject({
    ingress: [{ from: [podsOf("web")], ports: [{ port: 5432 }] }],
    egress: [],
  });
});

it("allows pods of a StatefulSet to connect to each other, and pods with permissions to the Kubernetes API", async () => {
  const made = await record(() => {
    const cluster = new Workload("cluster", {
      ...base,
      kind: "StatefulSet",
      replicas: 3,
      port: 7000,
      access: { pods: ["list"] },
    });
    new Connections("shop", { namespace: "shop", workloads: [{ workload: cluster }] });
  });
  const { ingress, egress } = made.get("shop-apps-service-cluster").inputs["spec"] as Spec;
  expect(ingress).toEqual([{ from: [podsOf("cluster")] }]);
  expect(egress?.flatMap(({ ports = [] }) => ports.map(({ port }) => port))).toEqual([443, 6443]);
});
