import { describe, expect, it } from "vitest";
import { mergePod } from "../../../src/plan/objects/pod.ts";
import { podProblems } from "../../../src/plan/objects/pod-problems.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";

const resources = { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "128Mi" } };
const securityContext = { privileged: false, readOnlyRootFilesystem: true };
const web = {
  name: "web",
  image: "registry.example.com/web:1",
  imagePullPolicy: "IfNotPresent",
  command: ["serve"],
  args: ["--fast"],
  env: [{ name: "A", value: "1" }],
  resources: { requests: { cpu: "1", memory: "2Gi" }, limits: { memory: "2Gi" } },
  securityContext,
  volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
};
const ours = { containers: [web], volumes: [{ name: "tmp", emptyDir: {} }], terminationGracePeriodSeconds: 30 };
const mergeWeb = (changes: Parameters<typeof mergePod>[1]) =>
  mergePod<Record<string, unknown>>(ours, changes, { main: "web", resources });

describe("mergePod", () => {
  it("changes nothing without overrides", () => {
    expect(mergeWeb({})).toEqual(ours);
  });

  it("merges the container's fields and the pod's, however the container is specified", () => {
    const result = { ...ours, hostUsers: false, containers: [{ ...web, tty: true, stdin: true }] };
    expect(
      mergeWeb({ container: { tty: true }, pod: { hostUsers: false, containers: [{ name: "web", stdin: true }] } }),
    ).toEqual(result);
  });

  it("an added container without an image uses the service's image, environment and directories", () => {
    const others: Record<string, unknown> = { ...web };
    delete others["args"];
    const merged = mergeWeb({
      container: { env: [{ name: "B", value: "2" }] },
      pod: { initContainers: [{ name: "migrate", command: ["migrate"], env: [{ name: "A", value: "3" }] }] },
    });
    const env = [
      { name: "A", value: "3" },
      { name: "B", value: "2" },
    ];
    expect(merged["initContainers"]).toEqual([{ ...others, name: "migrate", command: ["migrate"], env }]);
    const same = mergeWeb({ pod: { initContainers: [{ name: "check", args: ["--check"] }] } });
    expect(same["initContainers"]).toEqual([{ ...web, name: "check", args: ["--check"] }]);
  });

  it("an added container with an image gets the default security settings and resources unless it overrides them", () => {
    const proxy = {
      name: "proxy",
      image: "proxy:1",
      securityContext: { runAsUser: 65532 },
      resources: { limits: { cpu: "1" } },
    };
    const merged = mergeWeb({ container: { securityContext: { privileged: true } }, pod: { containers: [proxy] } });
    expect(merged["containers"]).toEqual([
      { ...web, securityContext: { ...securityContext, privileged: true } },
      {
        ...proxy,
        imagePullPolicy: "IfNotPresent",
        securityContext: { privileged: false, runAsUser: 65532 },
        resources: { requests: resources.requests, limits: { memory: "128Mi", cpu: "1" } },
      },
    ]);
  });

  it.each([
    [
      "a request above the existing limit",
      { requests: { memory: "4Gi" } },
      { requests: { memory: "4Gi" }, limits: { memory: "4Gi" } },
    ],
    [
      "a limit below the existing request",
      { limits: { memory: "1Gi" } },
      { requests: { memory: "1Gi" }, limits: { memory: "1Gi" } },
    ],
    ["a higher limit", { limits: { memory: "3Gi" } }, { requests: { memory: "2Gi" }, limits: { memory: "3Gi" } }],
    [
      "both",
      { requests: { memory: "2" }, limits: { memory: "1" } },
      { requests: { memory: "2" }, limits: { memory: "1" } },
    ],
  ])("%s: the other value is adjusted if necessary", (_, output, { requests, limits }) => {
    const [container] = mergeWeb({ container: { resources: output } })["containers"] as [typeof web];
    expect(container.resources).toEqual({ requests: { cpu: "1", ...requests }, limits });
  });
});

const problemsOf = (given: Record<string, unknown>, meshed = false) =>
  podProblems("quorum:services.web", given, { main: "web", meshed }).map((one) =>
    formatProblem(one).replace("quorum:services.web.", ""),
  );

describe("podProblems", () => {
  it("accepts valid Kubernetes fields", () => {
    const pod = { hostUsers: false, initContainers: [{ name: "migrate", command: ["migrate"] }] };
    const container = {
      livenessProbe: null,
      resources: { limits: { "nvidia.com/gpu": 1 } },
      env: [{ name: "A", $patch: "delete" }],
    };
    expect(problemsOf({ pod, container, env: { B: "1" } }, true)).toEqual([]);
    expect(problemsOf({})).toEqual([]);
  });

  it.each([
    [{ pod: { hostnetwork: true } }, "pod.hostnetwork is not a field of PodSpec; did you mean hostNetwork?"],
    [{ pod: { runAsUser: 1 } }, "pod.runAsUser is not a field of PodSpec; write it as securityContext.runAsUser"],
    [{ pod: { metadata: {} } }, "pod.metadata is not a field of PodSpec; list its fields with kubectl explain"],
    [
      { pod: { initContainers: { name: "migrate" } } },
      "pod.initContainers is a mapping, but it must be a list; write its items in [ ]",
    ],
    [{ pod: { envFrom: [] } }, "pod.envFrom is not a field of PodSpec; it is a field of containers; set it there"],
    [{ pod: ["a"] }, "pod is a list, but it must be a mapping; write key: value pairs"],
    [
      { container: { command: "npm start" } },
      'container.command is "npm start", but it must be a list; write [npm, start]',
    ],
    [
      { container: { env: { A: "1" } } },
      "container.env is a mapping, but it must be a list; write an item for each, such as [{ name: A, … }]",
    ],
    [
      { container: { env: [{ name: "A", value: 1 }] } },
      "container.env.0.value is 1, but it must be a string; put it in quotes",
    ],
    [
      { container: { ports: [{ containerPort: "80" }] } },
      'container.ports.0.containerPort is "80", but it must be an integer; write it without quotes and without a unit',
    ],
    [
      { container: { tty: "yes" } },
      'container.tty is "yes", but it must be true or false; write one of them, without quotes',
    ],
    [
      { container: { imagePullPolicy: "always" } },
      'container.imagePullPolicy is "always", but it must be Always, IfNotPresent or Never; did you mean Always?',
    ],
    [
      { container: { resources: { limits: { memory: "512MB" } } } },
      'container.resources.limits.memory is "512MB", but it must be a quantity; write it as in Kubernetes, such as 100m for CPU and 128Mi for memory',
    ],
    [
      { container: { startupProbe: { exec: {}, grpc: {} } } },
      "container.startupProbe has exec and grpc, but only one of them is allowed; remove the others",
    ],
    [
      { container: { volumeMounts: [{ name: "a" }] } },
      "container.volumeMounts.0 has no mountPath, which identifies the items of this list; add it",
    ],
    [
      { container: { lifecycle: { $patch: "merge" } } },
      'container.lifecycle.$patch is "merge", but it must be delete or replace; set it to one of them',
    ],
    [
      { pod: { tolerations: [{ $patch: "delete", key: "a" }] } },
      "pod.tolerations.0 cannot be deleted, as items of this list have no name; write the complete list without it",
    ],
  ])("of %j: explains what Kubernetes expects", (given, expected) => {
    expect(problemsOf(given)).toEqual([expected]);
  });

  it.each([
    [
      { container: { name: "x" } },
      /^container\.name is set, but the container has the name of its service, web; remove it/,
    ],
    [{ container: { image: "x" } }, /^container\.image is set.* on the key image; set it there/],
    [{ pod: { containers: [{ name: "web", image: "x" }] } }, /^pod\.containers\.0\.image is set/],
    [{ pod: { containers: [{ name: "web", $patch: "delete" }] } }, /^pod\.containers\.0 removes web/],
    [{ pod: { containers: [{ $patch: "replace" }] } }, /^pod\.containers removes web/],
    [{ pod: { containers: null } }, /^pod\.containers removes web/],
    [{ pod: { $patch: "replace" } }, /^pod\.\$patch is set, but it is merged with the stack's fields/],
    [{ container: { $patch: "replace" } }, /^container\.\$patch is set, but it is merged with the stack's fields/],
    [{ pod: { restartPolicy: "Never" } }, /^pod\.restartPolicy is set/],
    [{ pod: { ephemeralContainers: [] } }, /^pod\.ephemeralContainers is set.*kubectl debug/],
    [
      { command: ["a"], container: { command: ["b"] } },
      "container.command is set, but command is the same; remove one of them",
    ],
    [
      { resources: { memoryMiB: 1 }, container: { resources: { requests: { memory: "1Gi" } } } },
      /^container\.resources\.requests\.memory is set, but resources\.memoryMiB is the same/,
    ],
    [
      { secrets: { env: { A: "1" } }, container: { env: [{ name: "A", value: "b" }] } },
      /^container\.env\.0 is set, but secrets\.env\.A is the same/,
    ],
    [
      { env: ["A=1"], container: { env: [{ name: "A", value: "b" }] } },
      /^container\.env\.0 is set, but env\.A is the same/,
    ],
    [
      { gracePeriodSeconds: 30, pod: { terminationGracePeriodSeconds: 60 } },
      /^pod\.terminationGracePeriodSeconds is set, but gracePeriodSeconds/,
    ],
    [
      { placement: { nodeSelector: { a: "b" } }, pod: { nodeSelector: { a: "c" } } },
      /^pod\.nodeSelector is set, but placement\.nodeSelector/,
    ],
  ])("of %j: names the key to use", (given, expected) => {
    expect(problemsOf(given)).toEqual([typeof expected === "string" ? expected : expect.stringMatching(expected)]);
  });

  it("rejects another ServiceAccount only in a mesh, which identifies callers by it", () => {
    expect(problemsOf({ pod: { serviceAccountName: "x" } })).toEqual([]);
    expect(problemsOf({ pod: { serviceAccountName: "x" } }, true)).toEqual([
      expect.stringMatching(
        /^pod\.serviceAccountName is set, but the mesh identifies callers by their ServiceAccounts/,
      ),
    ]);
  });
});
