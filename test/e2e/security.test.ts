import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { localRelease } from "../../src/local/local-kubernetes.ts";
import { kubectl, pods, tryKubectl } from "./support/quorum.ts";

const own = "security-digests";
const busybox = "localhost:5000/library/busybox:1.37.0";
const digest = `sha256:${"a".repeat(64)}`;

beforeAll(async () => {
  await kubectl(
    ["apply", "-f", "-"],
    JSON.stringify({
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: own, labels: { "quorum.dev/digests": "required" } },
    }),
  );
});
afterAll(() => kubectl(["delete", "namespace", own, "--wait=false"]));

/** A pod that Pod Security `restricted` would admit. */
function pod(image: string, spec: object = {}): object {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "security-test" },
    spec: {
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, runAsUser: 10_001, seccompProfile: { type: "RuntimeDefault" } },
      containers: [container("main", image)],
      ...spec,
    },
  };
}

function container(name: string, image: string): object {
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  return { name, image, command: ["sleep", "1d"], securityContext };
}

/** The API server's response to a pod, in a dry run. */
async function answerTo(object: object, namespace = "default"): Promise<string> {
  const ended = await tryKubectl(["create", "--dry-run=server", "-n", namespace, "-f", "-"], JSON.stringify(object));
  return ended.code === 0 ? "admitted" : ended.stderr;
}

const policy =
  "ValidatingAdmissionPolicy 'quorum-dev-trusted-images' with binding 'quorum-dev-trusted-images' denied request";
const untrusted = (image: string) =>
  `${policy}: image ${image} is not from a trusted registry (localhost:5000); push it to one of them and use its full name, or add its registry to quorum:images.trusted of stack dev`;

/** Enabled by default since Kubernetes 1.35. */
const hasImageVolumes = Number(localRelease().split(".")[1]) >= 35;

describe("admission of images", () => {
  test.each([
    "docker.io/library/nginx:1",
    "nginx:1",
    "library/nginx",
    "localhost:5000.example.com/app:1",
    "localhost:50001/app:1",
    "localhost/app:1",
    "example.com/localhost:5000/app:1",
  ])("rejects %s, with the policy's message", async (image) => {
    expect(await answerTo(pod(image))).toContain(untrusted(image));
  });

  test("checks every container, and image volumes", async () => {
    const image = "docker.io/library/nginx:1";
    const placed = [
      { initContainers: [container("init", image)] },
      { containers: [container("main", busybox), container("second", image)] },
      // Older API servers drop the field, so nothing is mounted.
      ...(hasImageVolumes ? [{ volumes: [{ name: "files", image: { reference: image } }] }] : []),
    ];
    for (const spec of placed) expect(await answerTo(pod(busybox, spec))).toContain(untrusted(image));
  });

  test("checks ephemeral containers", async () => {
    const [first] = await pods();
    const debug = ["debug", "-n", "apps", first?.name ?? "", "--profile=restricted", "-c", "security-test"];
    const { code, stderr } = await tryKubectl([...debug, "--image=docker.io/library/nginx:1"]);
    expect(code).not.toBe(0);
    expect(stderr).toContain(untrusted("docker.io/library/nginx:1"));
  });

  test("admits trusted images, and exempts kube-system", async () => {
    expect(await answerTo(pod(busybox))).toBe("admitted");
    expect(await answerTo(pod("registry.example.com/agent:1"), "kube-system")).toBe("admitted");
  });

  test("requires digests if the namespace is labeled for it", async () => {
    expect(await answerTo(pod(busybox), own)).toBe("admitted");
    expect(await answerTo(pod(`localhost:5000/quorum/app:dev@${digest}`), own)).toBe("admitted");
    expect(await answerTo(pod("localhost:5000/quorum/app:dev"), own)).toContain(
      "image localhost:5000/quorum/app:dev has no digest, but this namespace has quorum.dev/digests=required; use name:tag@sha256:…",
    );
  });
});

test("a pod gets no token by accident", async () => {
  expect(await answerTo(pod(busybox), "apps")).toBe("admitted");
  const careless = await answerTo(pod(busybox, { automountServiceAccountToken: undefined }), "apps");
  expect(careless).toContain("the pod would get the token of the service account default");
});

test("only operators can read cluster-scoped resources", async () => {
  const may = async (group: string, verb: string, resource: string) => {
    const as = ["--as", "somebody", "--as-group", `dev-${group}`, "--as-group", "system:authenticated"];
    return (await tryKubectl(["auth", "can-i", verb, resource, "-A", ...as])).stdout.trim() === "yes";
  };
  for (const resource of ["nodes", "namespaces", "persistentvolumes", "storageclasses.storage.k8s.io"]) {
    const answers = await Promise.all(
      ["viewers", "developers", "operators"].map((group) => may(group, "list", resource)),
    );
    expect([resource, ...answers]).toEqual([resource, false, false, true]);
  }
  expect(await may("operators", "delete", "nodes")).toBe(false);
  expect(await may("operators", "list", "secrets")).toBe(false);
});

test("PriorityClasses are cluster-wide, and none is the default for foreign pods", async () => {
  const answer = await kubectl(["get", "priorityclasses", "-l", "quorum.dev/stack=dev", "-o", "json"]);
  const { items } = JSON.parse(answer) as {
    items: { metadata: { name: string }; value: number; globalDefault?: boolean; preemptionPolicy: string }[];
  };
  expect(items.map(({ metadata, value, preemptionPolicy }) => [metadata.name, value, preemptionPolicy]).sort()).toEqual(
    [
      ["quorum-batch", 1000, "Never"],
      ["quorum-critical", 1_000_000, "PreemptLowerPriority"],
      ["quorum-low", -1, "Never"],
      ["quorum-standard", 100_000, "PreemptLowerPriority"],
    ],
  );
  expect(items.some(({ globalDefault }) => globalDefault === true)).toBe(false);
});
