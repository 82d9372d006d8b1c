import { describe, expect, it } from "vitest";
import { collectObjects } from "../../src/engine/runtime/collect-objects.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

type Fields = Record<string, unknown>;

const sections = (api: Fields, others: Fields = {}) => ({
  images: { registry: "registry.example.com/team", digests: "allowed", trusted: ["ghcr.io", "docker.io"] },
  services: { api: { image: "ghcr.io/example/api:1.4.0", role: "web", ...api } },
  monitoring: { prometheus: { enabled: false } },
  controlPlane: { mode: "existing", context: "my-cluster" },
  ...others,
});
const objectOf = async (kind: string, config: Sections) => {
  const found = objectsOf(await runProgram(config)).find((one) => one.kind === kind);
  return found as unknown as { spec: { template: { spec: { containers: Fields[]; initContainers: Fields[] } } } };
};

describe("a Kubernetes field among a service's keys", () => {
  const output = (api: Fields) => {
    try {
      parseConfig(sections(api));
    } catch (error) {
      return (error as Error).message.replace(/^.*\n/, "");
    }
    return "";
  };

  it.each([
    [{ initContainers: [{ name: "migrate" }] }, "write it as pod.initContainers"],
    [{ containers: [{ name: "sql-proxy" }] }, "write it as pod.containers"],
    [{ hostNetwork: true }, "write it as pod.hostNetwork"],
    [{ livenessProbe: {} }, "write it as container.livenessProbe, or write probes: /healthz"],
    [{ fsGroup: 5 }, "write it as pod.securityContext.fsGroup"],
    [{ nodeSelector: {} }, "write it as placement.nodeSelector"],
    [{ priorityClassName: "high" }, "write it as priority"],
    [{ exec: {} }, "remove it, or see docs/reference/configuration.md for all keys"],
    [{ restartPolicy: "Always" }, "remove it, or see docs/reference/configuration.md for all keys"],
    [{ replicaz: 2 }, "did you mean replicas?"],
  ])("%j: gets a hint with its correct location", (api, fix) => {
    const [key = ""] = Object.keys(api);
    expect(output(api)).toBe(`  quorum:services.api.${key} is not a known key; ${fix}`);
  });
});

describe("pod and container", () => {
  it("migrate the database before each pod starts, with the service's image", async () => {
    const migrate = { name: "migrate", command: ["npm", "run", "migrate"] };
    const { spec } = await objectOf(
      "Deployment",
      sections({ env: { LEVEL: "1" }, pod: { initContainers: [migrate] } }),
    );
    const [container, init] = [spec.template.spec.containers[0], spec.template.spec.initContainers[0]];
    expect(init).toMatchObject({ ...migrate, image: "ghcr.io/example/api:1.4.0", env: container?.["env"] });
    expect(init).not.toHaveProperty("livenessProbe");
  });

  it("add a sidecar, whose image is resolved like all others", async () => {
    const proxy = { name: "sql-proxy", image: "ghcr.io/example/sql-proxy:2.14.1", args: ["--port=5432"] };
    const { images } = sections({});
    const config = sections(
      { pod: { containers: [proxy] } },
      { images: { ...images, mirror: "mirror.example.com", trusted: ["mirror.example.com", "registry.example.com"] } },
    );
    const { spec } = await objectOf("Deployment", config);
    expect(spec.template.spec.containers).toHaveLength(2);
    expect(spec.template.spec.containers[1]).toMatchObject({
      ...proxy,
      image: "mirror.example.com/example/sql-proxy:2.14.1",
    });
  });

  it("apply to jobs too, and a one-off job reruns when they change", async () => {
    const job = (changes: Fields) =>
      sections({}, { jobs: { once: { image: "ghcr.io/example/api:1.4.0", ...changes } } });
    const name = async (changes: Fields) => {
      const made = await objectOf("Job", job(changes));
      return { name: (made as unknown as { metadata: { name: string } }).metadata.name, spec: made.spec.template.spec };
    };
    const plain = await name({});
    const changed = await name({ container: { workingDir: "/srv" }, pod: { hostUsers: false } });
    expect(changed.spec).toMatchObject({ hostUsers: false, containers: [{ workingDir: "/srv" }] });
    expect(changed.name).not.toBe(plain.name);
    expect((await name({ container: {} })).spec).toEqual(plain.spec);
  });

  it("have secret variables if the Pulumi CLI has encrypted anything in the section", async () => {
    const env = [{ name: "TOKEN", value: "hidden-text" }];
    const config = sections({
      container: { env },
      pod: { initContainers: [{ name: "a", image: "ghcr.io/example/a:1", env }] },
    });
    const recording = await runProgram(config, { secretSections: ["services"] });
    const [deployment] = collectObjects(recording.resources, "dev").filter(
      ({ object }) => object.kind === "Deployment",
    );
    const paths = deployment?.secretPaths.map((path) => path.join(".")) ?? [];
    expect(paths).toContain("spec.template.spec.initContainers.0.env.0.value");
    expect(paths.filter((path) => path.startsWith("spec.template.spec.containers.0.env"))).toHaveLength(1);
  });

  it("are validated with the rest of the stack file", () => {
    const parse = (api: Fields) => () => parseConfig(sections(api));
    expect(parse({ pod: { hostnetwork: true } })).toThrow(
      "quorum:services.api.pod.hostnetwork is not a field of PodSpec; did you mean hostNetwork?",
    );
    expect(parse({ pod: { initContainers: [{ name: "a", image: "evil.example.com/a:1" }] } })).toThrow(
      /quorum:services\.api\.pod\.initContainers\.0\.image is "evil\.example\.com\/a:1", but images must come from/,
    );
    expect(parse({ pod: "hostNetwork" })).toThrow(
      'quorum:services.api.pod is "hostNetwork", but it must be a mapping of the fields of PodSpec; use key: value pairs',
    );
    // A default of the equivalent key does not count as a conflict.
    expect(parse({ pod: { terminationGracePeriodSeconds: 60 } })).not.toThrow();
  });
});
