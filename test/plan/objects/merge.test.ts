import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { merge } from "../../../src/plan/objects/merge.ts";
import { typeProblems } from "../../../src/plan/objects/type-problems.ts";
import { alternativesOf, type Field, fieldsOf } from "../../../src/plan/objects/types.ts";
import { arbitraryOf } from "./arbitrary-fields.ts";

const container = "core.v1.Container";
const pod = "core.v1.PodSpec";

describe("merge", () => {
  it.each([
    [
      "mappings key by key",
      { resources: { limits: { a: 1 } } },
      { resources: { limits: { b: 2 } } },
      { resources: { limits: { a: 1, b: 2 } } },
    ],
    ["null removes a field", { tty: true, stdin: true }, { tty: null }, { stdin: true }],
    [
      "null in a new value is omitted",
      {},
      { securityContext: { privileged: null, runAsUser: 1 } },
      { securityContext: { runAsUser: 1 } },
    ],
    [
      "env by name",
      {
        env: [
          { name: "A", value: "1" },
          { name: "B", value: "2" },
        ],
      },
      {
        env: [
          { name: "B", value: "3" },
          { name: "C", value: "4" },
        ],
      },
      {
        env: [
          { name: "A", value: "1" },
          { name: "B", value: "3" },
          { name: "C", value: "4" },
        ],
      },
    ],
    [
      "mounts by their path",
      { volumeMounts: [{ name: "tmp", mountPath: "/tmp" }] },
      { volumeMounts: [{ mountPath: "/tmp", readOnly: true }] },
      { volumeMounts: [{ name: "tmp", mountPath: "/tmp", readOnly: true }] },
    ],
    [
      "ports by number and protocol",
      { ports: [{ containerPort: 53, name: "dns" }] },
      {
        ports: [
          { containerPort: 53, protocol: "UDP" },
          { containerPort: 53, protocol: "TCP", name: "tcp" },
        ],
      },
      {
        ports: [
          { containerPort: 53, name: "tcp", protocol: "TCP" },
          { containerPort: 53, protocol: "UDP" },
        ],
      },
    ],
    [
      "lists without names are replaced",
      { command: ["a", "b"], envFrom: [{ prefix: "A" }] },
      { command: ["c"], envFrom: [] },
      { command: ["c"], envFrom: [] },
    ],
    [
      "an item is deleted",
      { env: [{ name: "A" }, { name: "B" }] },
      {
        env: [
          { name: "A", $patch: "delete" },
          { name: "C", $patch: "delete" },
        ],
      },
      { env: [{ name: "B" }] },
    ],
    [
      "a list is replaced",
      { env: [{ name: "A" }] },
      { env: [{ $patch: "replace" }, { name: "B" }] },
      { env: [{ name: "B" }] },
    ],
    [
      "a mapping is replaced",
      { resources: { limits: { a: 1 } } },
      { resources: { $patch: "replace", requests: { b: 2 } } },
      { resources: { requests: { b: 2 } } },
    ],
    ["a mapping is deleted", { lifecycle: { preStop: {} } }, { lifecycle: { $patch: "delete" } }, {}],
    [
      "another probe handler replaces the default, and its timings are kept",
      { livenessProbe: { tcpSocket: { port: 80 }, periodSeconds: 5 } },
      { livenessProbe: { exec: { command: ["true"] } } },
      { livenessProbe: { periodSeconds: 5, exec: { command: ["true"] } } },
    ],
    [
      "the same probe handler is merged",
      { livenessProbe: { httpGet: { path: "/", port: 80 } } },
      { livenessProbe: { httpGet: { path: "/up" } } },
      { livenessProbe: { httpGet: { path: "/up", port: 80 } } },
    ],
    [
      "another hook handler replaces the default",
      { lifecycle: { preStop: { sleep: { seconds: 5 } } } },
      { lifecycle: { preStop: { exec: { command: ["true"] } } } },
      { lifecycle: { preStop: { exec: { command: ["true"] } } } },
    ],
    [
      "a variable has a value or a source",
      { env: [{ name: "A", value: "1" }] },
      { env: [{ name: "A", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }] },
      { env: [{ name: "A", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }] },
    ],
    [
      "a seccomp profile of another type replaces the default",
      { securityContext: { seccompProfile: { type: "Localhost", localhostProfile: "a" } } },
      { securityContext: { seccompProfile: { type: "RuntimeDefault" } } },
      { securityContext: { seccompProfile: { type: "RuntimeDefault" } } },
    ],
  ])("%s", (_, ours, theirs, result) => {
    expect(merge(ours, theirs, container)).toEqual(result);
  });

  it("a volume with a new source loses its old one, and settings of the same source are kept", () => {
    const ours = {
      volumes: [
        { name: "tmp", emptyDir: { sizeLimit: "1Gi" } },
        { name: "data", emptyDir: { sizeLimit: "1Gi" } },
      ],
    };
    const theirs = {
      volumes: [
        { name: "tmp", hostPath: { path: "/x" } },
        { name: "data", emptyDir: { medium: "Memory" } },
      ],
    };
    expect(merge(ours, theirs, pod)).toEqual({
      volumes: [
        { name: "tmp", hostPath: { path: "/x" } },
        { name: "data", emptyDir: { sizeLimit: "1Gi", medium: "Memory" } },
      ],
    });
  });

  it("a type that Kubernetes does not have is merged as plain JSON", () => {
    const ours = { spec: { rules: [{ name: "a" }], ttl: 5 } };
    expect(merge(ours, { spec: { rules: [{ name: "b" }] } })).toEqual({ spec: { rules: [{ name: "b" }], ttl: 5 } });
  });

  it("does not descend into non-plain values", () => {
    class Output {
      readonly known = { a: 1 };
    }
    const [image, context] = [new Output(), new Output()];
    const ours = { image, securityContext: context, env: [{ name: "A", value: image }] };
    const merged = merge(ours, { tty: true, env: [{ name: "B", value: image }] }, container) as typeof ours;
    expect(merged.image).toBe(image);
    expect(merged.env.map(({ value }) => value)).toEqual([image, image]);
    expect(merge(ours, { securityContext: { privileged: true } }, container)).toMatchObject({
      securityContext: { privileged: true },
    });
    const later = (value: unknown, change: (known: unknown) => unknown) => change((value as Output).known);
    expect(merge(ours, { securityContext: { b: 2 } }, container, later)).toMatchObject({
      securityContext: { a: 1, b: 2 },
    });
  });
});

/** Every mapping in a value with its type. */
function mappingsIn(value: unknown, type: Field | undefined): [Record<string, unknown>, Field | undefined][] {
  if (Array.isArray(value))
    return value.flatMap((one) => mappingsIn(one, typeof type === "object" && "list" in type ? type.list : undefined));
  if (typeof value !== "object" || value === null) return [];
  const fields = typeof type === "object" && "map" in type ? undefined : fieldsOf(type);
  const own = value as Record<string, unknown>;
  return [[own, type], ...Object.entries(own).flatMap(([key, one]) => mappingsIn(one, fields?.[key]))];
}

describe.each([pod, container])("of any %s", (type) => {
  const any = arbitraryOf(type);

  it("the fields match their types, and so does the merge of two values", async () => {
    await fc.assert(
      fc.property(any, any, (ours, theirs) => {
        expect(typeProblems("x", theirs, type)).toEqual([]);
        expect(typeProblems("x", merge(ours, theirs, type), type)).toEqual([]);
      }),
    );
  });

  it("merging nothing, or the same value again, changes nothing", async () => {
    await fc.assert(
      fc.property(any, any, (ours, theirs) => {
        expect(merge(ours, {}, type)).toEqual(ours);
        expect(merge(ours, ours, type)).toEqual(ours);
        const merged = merge(ours, theirs, type);
        expect(merge(merged, theirs, type)).toEqual(merged);
      }),
    );
  });

  it("the inputs are not mutated, and no two alternatives remain", async () => {
    await fc.assert(
      fc.property(any, any, (ours, theirs) => {
        const before = structuredClone([ours, theirs]);
        const merged = merge(ours, theirs, type);
        expect([ours, theirs]).toEqual(before);
        for (const [mapping, of] of mappingsIn(merged, type))
          expect(alternativesOf(of).filter((field) => field in mapping).length).toBeLessThan(2);
      }),
    );
  });
});
