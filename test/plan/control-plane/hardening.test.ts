import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import {
  apiServerVolumes,
  auditPolicyFile,
  authenticationFile,
} from "../../../src/plan/control-plane/hardening/api-server-files.ts";
import { auditPolicy } from "../../../src/plan/control-plane/hardening/audit.ts";
import { authenticationDocument } from "../../../src/plan/control-plane/hardening/authentication.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { hardeningProblems } from "../../../src/plan/control-plane/hardening/hardening-checks.ts";
import { apiServerFlags, etcdFlags } from "../../../src/plan/control-plane/hardening/hardening.ts";
import type { IssuerSettings } from "../../../src/plan/control-plane/layout/hardening-settings.ts";
import type { HostSettings, KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { joinDocument } from "../../../src/plan/control-plane/hardening/kubeadm-config.ts";
import {
  kubeletDocument,
  reservedLines,
  reservedText,
} from "../../../src/plan/control-plane/hardening/kubelet-config.ts";
import { evictionOf, reservedOf } from "../../../src/plan/control-plane/layout/requirements.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { prelude } from "../../../src/plan/util/shell.ts";
import { FakeHost } from "./fake-host.ts";
import { members, settings } from "./settings.ts";

const flag = (input: KubeadmSettings, name: string) => apiServerFlags(input).find((each) => each.name === name)?.value;
const issuer: IssuerSettings = {
  url: "https://login.example.com",
  audiences: ["kubernetes"],
  usernameClaim: "sub",
  groupsClaim: "groups",
  groupsPrefix: "",
  requiredClaims: {},
};

describe("authentication", () => {
  it("allows anonymous requests only for probes", () => {
    expect(authenticationDocument(settings())).toEqual({
      apiVersion: "apiserver.config.k8s.io/v1",
      kind: "AuthenticationConfiguration",
      anonymous: { enabled: true, conditions: [{ path: "/livez" }, { path: "/readyz" }, { path: "/healthz" }] },
    });
  });

  it("gives an issuer's users names that no other issuer can, and never Kubernetes' reserved names", () => {
    const issuers = { login: { ...issuer, audiences: ["a", "b"], requiredClaims: { hd: "example.com" } } };
    const { jwt } = authenticationDocument(settings({ issuers })) as { jwt: Record<string, unknown>[] };
    expect(jwt).toMatchObject([
      {
        issuer: { url: "https://login.example.com", audiences: ["a", "b"], audienceMatchPolicy: "MatchAny" },
        claimMappings: { username: { claim: "sub", prefix: "login:" }, groups: { claim: "groups", prefix: "" } },
        claimValidationRules: [{ claim: "hd", requiredValue: "example.com" }],
      },
    ]);
    expect(JSON.stringify(jwt[0]?.["userValidationRules"])).toContain("!group.startsWith('system:')");
  });

  it("changes a flag when its settings change, so that the API server restarts", () => {
    expect(flag(settings(), "authentication-config")).toBe(authenticationFile(settings()).path);
    const other = settings({ issuers: { login: issuer } });
    expect(flag(other, "authentication-config")).not.toBe(flag(settings(), "authentication-config"));
  });
});

describe("the audit log", () => {
  interface Rule {
    readonly level: string;
    readonly verbs?: readonly string[];
    readonly users?: readonly string[];
    readonly userGroups?: readonly string[];
    readonly nonResourceURLs?: readonly string[];
    readonly resources?: readonly { readonly group: string; readonly resources?: readonly string[] }[];
  }
  const { rules } = auditPolicy() as { rules: Rule[] };
  /** The audit level of a request, as the API server determines it: the first matching rule. */
  const level = (group: string, resource: string, verb: string, user = "alice", groups: readonly string[] = []) =>
    rules.find(
      (rule) =>
        rule.nonResourceURLs === undefined &&
        (rule.verbs?.includes(verb) ?? true) &&
        (rule.users === undefined || rule.users.includes(user)) &&
        (rule.userGroups === undefined || rule.userGroups.some((each) => groups.includes(each))) &&
        (rule.resources === undefined ||
          rule.resources.some((each) => each.group === group && (each.resources?.includes(resource) ?? true))),
    )?.level;

  it.each(["get", "list", "watch", "create", "update", "patch", "delete"])(
    "records %s of secrets, but never a body",
    (verb) => {
      for (const user of ["alice", "system:kube-controller-manager", "system:node:a"])
        expect(level("", "secrets", verb, user, user === "system:node:a" ? ["system:nodes"] : [])).toBe("Metadata");
      expect(level("", "serviceaccounts/token", verb)).toBe("Metadata");
      expect(level("", "configmaps", verb)).toBe("Metadata");
    },
  );

  it("records changes of RBAC with the request body", () => {
    expect(level("rbac.authorization.k8s.io", "clusterrolebindings", "create")).toBe("RequestResponse");
    expect(level("admissionregistration.k8s.io", "validatingadmissionpolicies", "delete")).toBe("RequestResponse");
    expect(level("rbac.authorization.k8s.io", "clusterrolebindings", "list")).toBe("Metadata");
  });

  it("omits noise", () => {
    expect(level("", "events", "create")).toBe("None");
    expect(level("coordination.k8s.io", "leases", "update", "system:node:a", ["system:nodes"])).toBe("None");
    expect(level("", "nodes/status", "patch", "system:node:a", ["system:nodes"])).toBe("None");
    expect(level("", "pods", "list", "system:kube-scheduler")).toBe("None");
  });

  it("records the metadata of all other changes", () => {
    expect(level("", "pods/exec", "create")).toBe("Metadata");
    expect(level("apps", "deployments", "delete")).toBe("Metadata");
    expect(level("", "nodes/status", "patch", "alice")).toBe("Metadata");
    expect(level("coordination.k8s.io", "leases", "delete", "alice")).toBe("Metadata");
  });

  it("can be disabled completely", () => {
    const off = settings({ audit: { ...settings().audit, enabled: false } });
    expect(apiServerFlags(off).filter(({ name }) => name.startsWith("audit"))).toEqual([]);
    expect(apiServerVolumes(off).map(({ name }) => name)).toEqual(["quorum-api-server", "quorum-encryption"]);
    expect(flag(settings(), "audit-policy-file")).toBe(auditPolicyFile().path);
  });
});

describe("flags", () => {
  const sized = (...sizes: (number | undefined)[]) => {
    const hosts = Object.entries(members(3).hosts).map(([name, host], index): [string, HostSettings] => [
      name,
      { ...host, memoryMiB: sizes[index] },
    ]);
    return members(3, { hosts: Object.fromEntries(hosts) });
  };

  it.each([
    [[8192, 8192, 8192], "400", "200"],
    [[65_536, 4096, 8192], "200", "100"],
    [[2048, 2048, 2048], "100", "50"],
    [[1_048_576, 1_048_576, 1_048_576], "3000", "1500"],
  ])("requests in flight follow the smallest of %j MiB", (sizes, reads, writes) => {
    expect(flag(sized(...sizes), "max-requests-inflight")).toBe(reads);
    expect(flag(sized(...sizes), "max-mutating-requests-inflight")).toBe(writes);
  });

  it("requests in flight keep Kubernetes' defaults if a size is unknown", () => {
    expect(flag(sized(8192, undefined, 8192), "max-requests-inflight")).toBeUndefined();
    expect(flag(settings({ apiServer: { maxRequestsInFlight: 90 } }), "max-mutating-requests-inflight")).toBe("45");
  });

  it("of the user override and extend those of the plan", () => {
    const flags = {
      ...settings().flags,
      apiServer: { profiling: "true", "goaway-chance": "0.001" },
      etcd: { "max-wals": "9" },
    };
    const own = apiServerFlags(settings({ flags })).filter(
      ({ name }) => name === "profiling" || name === "goaway-chance",
    );
    expect(own).toEqual([
      { name: "profiling", value: "true" },
      { name: "goaway-chance", value: "0.001" },
    ]);
    expect(etcdFlags(settings({ flags }))).toContainEqual({ name: "max-wals", value: "9" });
  });

  it("verify kubelets with the CA only if it signs their certificates", () => {
    expect(flag(settings({ kubelet: { serverTLSBootstrap: false } }), "kubelet-certificate-authority")).toBeUndefined();
  });

  it("a cloud's nodes wait for its controller manager", () => {
    const input = settings({ cloudProvider: "openstack" });
    const plan = planControlPlane(input);
    expect(JSON.stringify(joinDocument(input, plan.first))).toContain('{"name":"cloud-provider","value":"external"}');
    expect(JSON.stringify(joinDocument(settings(), plan.first))).not.toContain("cloud-provider");
  });
});

describe("a kubelet", () => {
  it("has the stack's settings override the plan's, and the host's override both", () => {
    const input = settings({
      kubelet: { podPidsLimit: 100, seccompDefault: false },
      hosts: { a: { address: "192.0.2.11", role: "control-plane", kubelet: { podPidsLimit: 7 } } },
    });
    const { first } = planControlPlane(input);
    expect(kubeletDocument(input, first)).toMatchObject({ podPidsLimit: 7, seccompDefault: false });
    expect(kubeletDocument(input)).toMatchObject({ podPidsLimit: 100 });
    expect(kubeletDocument(settings({ local: true }))).toMatchObject({ protectKernelDefaults: false });
  });

  it("reserves what the plan shows, split into system and Kubernetes reservations", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 256 }), fc.integer({ min: 600, max: 4_000_000 }), (cpus, memory) => {
        const written = parse(reservedText(cpus, memory)) as Record<string, Record<string, string>>;
        const sum = (key: string) =>
          parseInt(written["kubeReserved"]?.[key] ?? "") + parseInt(written["systemReserved"]?.[key] ?? "");
        expect({ cpuMillis: sum("cpu"), memoryMiB: sum("memory") }).toEqual(reservedOf(cpus, memory));
        expect(written["evictionHard"]?.["memory.available"]).toBe(`${evictionOf(memory)}Mi`);
      }),
    );
  });

  it("computes the same reservations on the host if the plan does not know its size", () => {
    const host = new FakeHost();
    const { first } = planControlPlane(settings());
    const script = [prelude, ...reservedLines(settings(), first, "/etc/patches")].join("\n");
    for (const [cpus, memory] of [
      [1, 700],
      [2, 1999],
      [4, 8192],
      [6, 12_345],
      [32, 131_072],
      [96, 1_500_000],
    ] as const) {
      host.program("nproc", `echo ${cpus}`);
      host.write("proc/meminfo", `MemTotal: ${memory * 1024} kB\n`);
      host.run(script);
      const written = parse(host.read("etc/patches/kubeletconfigurationreserved+merge.yaml")) as unknown;
      expect(written).toEqual(parse(reservedText(cpus, memory)));
    }
  });

  it("reserves nothing if the user sets reservations, or on a local host", () => {
    const { first } = planControlPlane(settings());
    const own = settings({ kubelet: { kubeReserved: { cpu: "1" } } });
    const path = "/etc/patches/kubeletconfigurationreserved+merge.yaml";
    for (const input of [own, settings({ local: true })])
      expect(reservedLines(input, first, "/etc/patches")).toEqual([`rm -f ${path}`]);
  });
});

describe("validation", () => {
  const problems = (more: Partial<KubeadmSettings>) => hardeningProblems(settings(more)).map(formatProblem);
  const encryption = (...resources: string[]) =>
    problems({ encryption: { provider: "secretbox", resources, keyGeneration: 1 } });
  const audit = (maxBackups: number, maxSizeMiB: number, diskGiB?: number) =>
    problems({
      audit: { enabled: true, maxAgeDays: 30, maxBackups, maxSizeMiB },
      hosts: { a: { address: "192.0.2.11", role: "control-plane", diskGiB } },
    });
  const flags = (part: string, more: Record<string, string>) =>
    problems({ flags: { ...settings().flags, [part]: more } });

  it("accepts the defaults", () => {
    expect(problems({})).toEqual([]);
    expect(audit(10, 100, 8)).toEqual([]);
  });

  it.each<[string, string[], string]>([
    [
      "a kind that is never stored",
      encryption("secrets", "tokenreviews.authentication.k8s.io"),
      "quorum:controlPlane.encryption.resources[1] is tokenreviews.authentication.k8s.io, but objects of that kind are never stored; remove it",
    ],
    [
      "a kind that cannot be encrypted",
      encryption("serviceipallocations"),
      "quorum:controlPlane.encryption.resources[0] is serviceipallocations, but that kind cannot be encrypted; remove it",
    ],
    [
      "events by their new name",
      encryption("events.events.k8s.io"),
      "quorum:controlPlane.encryption.resources[0] is events.events.k8s.io, but events are stored with their old name; set it to events",
    ],
    [
      "a kind twice",
      encryption("secrets", "secrets"),
      "quorum:controlPlane.encryption.resources[1] is secrets, but it is listed twice; remove one of them",
    ],
    [
      "a core kind with a group",
      encryption("secrets.v1"),
      "quorum:controlPlane.encryption.resources[0] is secrets.v1, but the core group has no name; set it to secrets",
    ],
    [
      "an oversized log",
      audit(1000, 10_240),
      "quorum:controlPlane.audit can use 10010 GiB with maxBackups 1000 and maxSizeMiB 10240, but the maximum is 100 GiB; reduce maxBackups or maxSizeMiB",
    ],
    [
      "a log that fills its disk",
      audit(50, 100, 8),
      "quorum:controlPlane.audit can use 5 GiB, but the maximum is a quarter of the 8 GiB of a; reduce maxBackups or maxSizeMiB",
    ],
    [
      "the cluster's own issuer",
      problems({ issuers: { own: { ...issuer, url: "https://kubernetes.default.svc.cluster.local" } } }),
      "quorum:controlPlane.issuers.own.url is https://kubernetes.default.svc.cluster.local, but that is the cluster's own issuer, whose tokens are always accepted; remove it",
    ],
    [
      "an issuer twice",
      problems({ issuers: { a: issuer, b: issuer } }),
      "quorum:controlPlane.issuers.b.url is https://login.example.com, but that is issuer a; remove one of them",
    ],
    [
      "a reserved prefix",
      problems({ issuers: { a: { ...issuer, groupsPrefix: "system:" } } }),
      'quorum:controlPlane.issuers.a.groupsPrefix is "system:", but names that start with system: are reserved for Kubernetes; set it to another, for example to "a:"',
    ],
    [
      "a groups prefix without a groups claim",
      problems({ issuers: { a: { ...issuer, groupsClaim: undefined, groupsPrefix: "x:" } } }),
      "quorum:controlPlane.issuers.a.groupsPrefix has no effect without groupsClaim; set groupsClaim, or remove it",
    ],
    [
      "a flag that another key sets",
      flags("apiServer", { "audit-log-maxage": "1" }),
      "quorum:controlPlane.flags.apiServer.audit-log-maxage is set by quorum:controlPlane.audit; set that",
    ],
    [
      "a flag that the layout sets",
      flags("etcd", { "initial-cluster": "a" }),
      "quorum:controlPlane.flags.etcd.initial-cluster is set by the plan, as other components depend on it; remove it",
    ],
    [
      "no authorization",
      flags("apiServer", { "authorization-mode": "AlwaysAllow" }),
      "quorum:controlPlane.flags.apiServer.authorization-mode is AlwaysAllow, but that grants all permissions to every user; remove it",
    ],
    [
      "certificates that outlive their CA",
      problems({ certificates: { days: 365, authorityDays: 90 } }),
      "quorum:controlPlane.certificates.days is 365, but a certificate cannot expire after its CA, which is valid for 90 days; set it to at most 90",
    ],
    [
      "an incomplete limit",
      problems({ apiServer: { maxMutatingRequestsInFlight: 9 } }),
      "quorum:controlPlane.apiServer.maxMutatingRequestsInFlight is set, but maxRequestsInFlight is not, and both limits are added; set both",
    ],
    [
      "a cloud provider on local hosts",
      problems({ local: true, cloudProvider: "aws" }),
      "quorum:controlPlane.cloudProvider is aws, but the hosts of local: true are not machines of a cloud; remove it",
    ],
  ])("%s", (_, found, message) => {
    expect(found).toEqual([message]);
  });
});
