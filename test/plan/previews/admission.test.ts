import { expect, test } from "vitest";
import { admissionObjects } from "../../../src/plan/previews/admission.ts";
import { listOf, valueAt } from "../../../src/plan/util/index.ts";

const rules = admissionObjects({
  name: "preview-shop-1",
  size: 1,
  template: "preview",
  account: { name: "deploy", namespace: "quorum-system" },
  hostnames: ["pr-0.example.com"],
  images: ["registry.example.com/previews"],
  yields: true,
}).flatMap((each) => listOf(valueAt(each, ["spec", "validations"])));

test.each([
  ["priorityClassName", "must have the PriorityClass quorum-preemptible"],
  ["registry.example.com/previews", "can only run its own builds"],
  ["quorum.dev/stack", "cannot label an object as that of a lasting stack"],
  ["oldObject.metadata.?labels", "cannot change what the administrator has prepared"],
  ["subjects", "can only give roles to its own ServiceAccounts"],
  ["r.host", "can only have the hostnames of its template (pr-NUMBER.example.com)"],
  ["defaultBackend", "cannot have a default backend"],
  ["paths", "cannot have a quote or a space in a path"],
  ["annotations", "can only have annotations that stay within its hostnames"],
  ["tls.crt", "cannot bring its own certificate"],
  ["externalIPs", "can only have Services of type ClusterIP"],
])("the rule on %s says that a preview %s", (field, message) => {
  expect(rules).toContainEqual({
    expression: expect.stringContaining(field),
    message: expect.stringContaining(`a preview ${message}`),
  });
});
