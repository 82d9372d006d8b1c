import { expect, it } from "vitest";
import { replacementOf } from "../../../src/plan/objects/removed-apis.ts";

it.each([
  ["extensions/v1beta1", "Ingress", "networking.k8s.io/v1"],
  ["extensions/v1beta1", "Deployment", "apps/v1"],
  ["apps/v1beta2", "StatefulSet", "apps/v1"],
  ["batch/v1beta1", "CronJob", "batch/v1"],
  ["autoscaling/v2beta2", "HorizontalPodAutoscaler", "autoscaling/v2"],
  ["policy/v1beta1", "PodDisruptionBudget", "policy/v1"],
  ["policy/v1beta1", "PodSecurityPolicy", "the Pod Security level of the namespace"],
  ["apiextensions.k8s.io/v1beta1", "CustomResourceDefinition", "apiextensions.k8s.io/v1"],
  // Served by all supported versions, by some of them, or not Kubernetes' own.
  ["apps/v1", "Deployment", undefined],
  ["autoscaling/v1", "HorizontalPodAutoscaler", undefined],
  ["storage.k8s.io/v1beta1", "VolumeAttributesClass", undefined],
  ["resource.k8s.io/v1alpha3", "ResourceClaim", undefined],
  ["example.com/v1beta1", "Ingress", undefined],
])("the replacement of %s %s", (apiVersion, kind, replacement) => {
  expect(replacementOf({ apiVersion, kind })).toBe(replacement);
});
