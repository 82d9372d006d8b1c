import { parse } from "yaml";
import { beforeAll, describe, expect, test } from "vitest";
import { planWaves } from "../../src/engine/runtime/waves.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { collectObjects } from "../../src/engine/runtime/collect-objects.ts";
import { runProgram } from "../support/run-program.ts";
import type { Recording } from "../support/recorder.ts";
import { runnableSections } from "../support/stack-sections.ts";
import { wholeConfig } from "../support/whole-config.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- objects have no types of their own here */
const sections = {
  ...wholeConfig(runnableSections("dev")),
  services: {
    ...wholeConfig(runnableSections("dev"))["services"],
    old: { image: "app", role: "web", mesh: false },
  },
};
let recording: Recording;
let objects: KubeObject[];

beforeAll(async () => {
  recording = await runProgram(sections);
  objects = collectObjects(recording.resources, "dev").map(({ object }) => object);
});

const proxied = (template: any) => template.metadata.labels["sidecar.istio.io/inject"];

test.each([true, false])(
  "turning the mesh on replaces the pods of each member; with a collector: %s",
  async (enabled) => {
    const templatesWith = async (mode: string) => {
      const { resources } = await runProgram({
        controlPlane: { mode: "existing", context: "own" },
        images: { registry: "registry.example.com", digests: "allowed" },
        monitoring: { alertmanager: { unattended: true }, collector: { gateway: { enabled } }, zipkin: { enabled } },
        ...({ edition: 5 } as object),
        mesh: { mode },
        services: {
          web: { image: "registry.example.com/app:1", port: 8080, calls: ["db"] },
          db: { image: "postgres:18", env: { POSTGRES_HOST_AUTH_METHOD: "trust" } },
        },
      });
      const workloads = collectObjects(resources, "dev")
        .map(({ object }) => object)
        .filter(({ apiVersion, metadata }) => apiVersion === "apps/v1" && metadata.namespace === "apps");
      return Object.fromEntries(workloads.map(({ metadata, spec }) => [metadata.name, (spec as any).template]));
    };
    const [before, after] = [await templatesWith("off"), await templatesWith("existing")];
    expect(Object.keys(after).sort()).toEqual(["db", "quorum-exporter-db", "web"]);
    for (const [name, template] of Object.entries(after)) expect(template, name).not.toEqual(before[name]);
  },
);

describe("a stack with a mesh", () => {
  test("creates the same resources in a preview", async () => {
    const preview = await runProgram(sections, { preview: true });
    expect(preview.names().toSorted()).toEqual(recording.names().toSorted());
  });

  test("injects no sidecar into pods that opt out or only talk to the platform", () => {
    const templates = objects
      .filter(
        ({ metadata, kind }) =>
          metadata.namespace === "apps" && /^(Deployment|StatefulSet|DaemonSet|Job|CronJob)$/.test(kind),
      )
      .map((object): [string, unknown] => {
        const spec = object["spec"] as any;
        return [object.metadata.name, proxied((spec.jobTemplate?.spec ?? spec).template)];
      });
    const without = templates.filter(([, inject]) => inject === "false").map(([name]) => name);
    expect(without).toContain("old");
    expect(without.some((name) => name.includes("volume-backup") || name.includes("backup"))).toBe(true);
    for (const [name, inject] of templates.filter(([name]) =>
      ["shop", "pay-v1-0", "pay-v2-0", "agent", "report"].includes(name),
    ))
      expect(inject, name).toBeUndefined();
  });

  test("applies policies no later than the pods that they protect", () => {
    const waves = planWaves(collectObjects(recording.resources, "dev"));
    const place = (kind: string, name: string) =>
      waves
        .flatMap((wave) => wave.objects)
        .findIndex(({ object }) => object.kind === kind && object.metadata.name === name);
    for (const [kind, name] of [
      ["PeerAuthentication", "default"],
      ["AuthorizationPolicy", "pay"],
      ["AuthorizationPolicy", "default-deny"],
      ["Sidecar", "pay"],
      ["ServiceEntry", "bank"],
    ] as const) {
      expect(place(kind, name), `${kind} ${name}`).toBeGreaterThanOrEqual(0);
      expect(place(kind, name), `${kind} ${name}`).toBeLessThan(place("Deployment", "pay-v1-0"));
    }
    expect(place("AuthorizationPolicy", "default-deny")).toBeGreaterThan(place("AuthorizationPolicy", "shop"));
  });

  test("labels its series by version", () => {
    const config = objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === "prometheus-config");
    const text = Object.values(config?.["data"] as Record<string, string>).find((one) =>
      one.includes("business-metrics"),
    );
    const { scrape_configs } = parse(text ?? "");
    const job = scrape_configs.find(({ job_name }: any) => job_name === "business-metrics");
    expect(job.relabel_configs).toContainEqual({
      source_labels: ["__meta_kubernetes_pod_label_version"],
      target_label: "version",
    });
  });
});
