import { describe, expect, it } from "vitest";
import { passes, type Point } from "../plan/connections/policy-evaluator.ts";
import { runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";
import { base, made, podOf, policiesOf, service, type Made } from "./manifests-stack.ts";

const reports = "test/fixtures/manifests/reports";

describe("extra manifests", () => {
  const sections: Sections = {
    ...base,
    services: {
      shop: service({ calls: ["reports-db"] }),
      ledger: service({ port: 7000 }),
      other: service({}),
    },
    manifests: { reports: { files: [reports], calls: ["ledger"] } },
  };

  it.each([true, false])("create one resource per object, in the services' namespace (preview %s)", async (preview) => {
    const recording = await runProgram(sections, { preview });
    const names = recording.names().filter((name) => name.includes("::reports"));
    expect(names.sort()).toEqual([
      "kubernetes:apps/v1:Deployment::reports-deployment-reports",
      "kubernetes:apps/v1:StatefulSet::reports-statefulset-reports-db",
      "kubernetes:core/v1:Secret::reports-secret-reports-db",
      "kubernetes:core/v1:Service::reports-service-reports-db",
      "kubernetes:core/v1:Service::reports-service-reports-web",
      "kubernetes:networking.k8s.io/v1:Ingress::reports-ingress-reports",
      "quorum:platform:Manifests::reports",
    ]);
    expect(made(recording, "reports-statefulset-reports-db").metadata).toEqual(
      expect.objectContaining({ name: "reports-db", namespace: "apps" }),
    );
    expect(made(recording, "reports-statefulset-reports-db").metadata).not.toHaveProperty("resourceVersion");
    expect(recording.get("reports-secret-reports-db").secretPaths).toContainEqual(["stringData"]);
  });

  it("have pods that the namespace's Pod Security level admits", async () => {
    const { inputs } = (await runProgram(sections)).get("reports-deployment-reports");
    expect(inputs["spec"]).toMatchObject({
      template: {
        spec: {
          securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
          containers: [{ securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } } }],
        },
      },
    });
  });

  it.each([
    ["owned", false],
    ["shared", undefined],
  ])("do not mount the default ServiceAccount token if admission rejects it (%s)", async (platform, mounted) => {
    const cluster = { controlPlane: { mode: "existing", context: "mine" }, storage: { provisioner: "existing" } };
    const recording = await runProgram({ ...sections, ...cluster, platform } as unknown as Sections);
    const { spec } = made(recording, "reports-deployment-reports").spec.template;
    expect(spec["automountServiceAccountToken"]).toBe(mounted);
  });

  it("use images that admission trusts, from the mirror if one is set", async () => {
    const images = { ...base["images"], trusted: undefined };
    const imageOf = async (more: object) => {
      const recording = await runProgram({ ...sections, images: { ...images, ...more } });
      const policies = recording.ofType(":ValidatingAdmissionPolicy").map(({ inputs }) => inputs);
      const { spec } = recording.get("reports-statefulset-reports-db").inputs as {
        readonly spec: { readonly template: { readonly spec: { readonly containers: { readonly image: string }[] } } };
      };
      return [spec.template.spec.containers[0]?.image, JSON.stringify(policies)];
    };
    const [image, trusted] = await imageOf({ mirror: undefined });
    expect(image).toBe("registry.example.com/team/postgres:18");
    expect(trusted).toContain("registry.example.com/team/postgres");
    expect((await imageOf({ mirror: "mirror.example.com" }))[0]).toMatch(/^mirror\.example\.com\/.*postgres:18$/);
  });

  it("connect to each other, to the services that they call, and to callers of their Services", async () => {
    const recording = await runProgram(sections);
    const [web, db] = ["reports-deployment-reports", "reports-statefulset-reports-db"].map((name) =>
      podOf(recording, name),
    ) as [Point, Point];
    const [shop, ledger, other] = ["shop", "ledger", "other"].map((name) => podOf(recording, `${name}-deployment`)) as [
      Point,
      Point,
      Point,
    ];
    const controller: Point = { ip: "10.244.8.8", namespace: "ingress-nginx", labels: {} };
    const policies = policiesOf(recording);
    const can = (from: Point, to: Point, port: number) => passes(policies, { from, to, port, protocol: "TCP" });
    expect(can(web, db, 5432)).toBe(true);
    expect(can(shop, db, 5432)).toBe(true);
    expect(can(web, ledger, 7000)).toBe(true);
    expect(can(controller, web, 8000)).toBe(true);
    for (const [from, to, port] of [
      [{ ...controller, ip: "10.244.8.7" }, db, 5432],
      [shop, db, 22],
      [shop, web, 5432],
      [shop, web, 8000],
      [other, db, 5432],
      [web, other, 8080],
      [ledger, web, 8000],
    ] as const)
      expect(can(from, to, port), `${JSON.stringify(from.labels)} → ${port}`).toBe(false);
  });

  it("count toward the namespace's quota", async () => {
    const storage = async (more: Sections) => {
      const recording = await runProgram({ ...sections, ...more });
      const [quota] = recording
        .ofType(":ResourceQuota")
        .filter(({ inputs }) => (inputs as unknown as Made).metadata.namespace === "apps");
      return Number.parseInt((quota?.inputs as unknown as Made).spec.hard?.["requests.storage"] ?? "", 10);
    };
    const without = await storage({ manifests: {}, services: { shop: service({}) } });
    expect(await storage({})).toBeGreaterThanOrEqual(without + 20);
  });

  it.each([true, false])("retain their volumes if storage.retain is true (%s)", async (retain) => {
    const manifests = { volumes: "test/fixtures/manifests/volumes.yaml" };
    const { resources } = await runProgram({ ...base, services: {}, manifests, storage: { retain } });
    const names = (option: "protect" | "retainOnDelete") =>
      resources.flatMap((one) => (one[option] ? [one.name] : [])).sort();
    const withVolumes = [
      "namespaces-apps",
      "volumes-namespace-ledger",
      "volumes-persistentvolume-files",
      "volumes-persistentvolumeclaim-files",
    ];
    expect(names("protect")).toEqual(retain ? withVolumes : []);
    expect(names("retainOnDelete")).toEqual(["app-image", ...names("protect")]);
  });

  it("are rejected if missing, without follow-up errors about calls to them", async () => {
    const services = { shop: service({ calls: ["gone-db"] }) };
    await expect(runProgram({ ...base, services, manifests: { gone: "k8s/gone" } })).rejects.toThrow(
      /has 1 problem:\n {2}quorum:manifests.gone contains k8s\/gone, but that file does not exist or has no YAML; use an existing one$/,
    );
  });

  it("are rejected if they conflict with the stack", async () => {
    const problems = runProgram({
      ...sections,
      services: { "reports-db": service({}), "reports-web": service({ calls: ["reports-dbb", "reports-missing"] }) },
      manifests: { reports },
    });
    const text = await problems.then(String, (error: Error) => error.message);
    expect(text.split("\n  ").slice(1)).toEqual([
      "quorum:manifests.reports has StatefulSet apps/reports-db, but quorum:services.reports-db creates an object with that name; rename one of them",
      "quorum:manifests.reports has Service apps/reports-db, but quorum:services.reports-db creates an object with that name; rename one of them",
      "quorum:manifests.reports has Deployment apps/reports, whose pods have the label app=reports-web, which also selects those of quorum:services.reports-web; change one of them",
      "quorum:manifests.reports has Service apps/reports-web, but quorum:services.reports-web creates an object with that name; rename one of them",
      'quorum:services.reports-web.calls.0 is "reports-dbb", but reports-dbb must be one of quorum:services or the Services of quorum:manifests and quorum:charts; did you mean reports-db?',
      'quorum:services.reports-web.calls.1 is "reports-missing", but reports-missing must be one of quorum:services or the Services of quorum:manifests and quorum:charts; declare it in quorum:services, write reports-missing.NAMESPACE for one in another namespace, or use outbound for what is outside the cluster',
    ]);
  });
});

describe("services in a mesh", () => {
  it("can reach Services of charts and other namespaces whose pods have no sidecar", async () => {
    const recording = await runProgram({
      ...base,
      mesh: { mode: "existing" },
      services: { shop: service({ calls: ["reports-db", "redis.data:6379"] }) },
      manifests: { reports },
    });
    const sidecar = recording.ofType(":Sidecar").find(({ name }) => name.endsWith("shop"));
    expect(sidecar?.inputs["spec"]).toMatchObject({
      egress: [
        {
          hosts: [
            "apps/reports-db.apps.svc.cluster.local",
            "data/redis.data.svc.cluster.local",
            "kube-system/kube-dns.kube-system.svc.cluster.local",
          ],
        },
      ],
    });
    expect(podOf(recording, "reports-deployment-reports").labels).toMatchObject({ "sidecar.istio.io/inject": "false" });
  });
});
