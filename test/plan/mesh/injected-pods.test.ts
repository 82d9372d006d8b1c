import { expect, test } from "vitest";
import type { InjectorValues } from "../../../src/plan/mesh/injected-images.ts";
import { hasNativeSidecars, usesCni } from "../../../src/plan/mesh/injected-pods.ts";

const older = { enabled: true, chained: true };

test.each<[InjectorValues, boolean | undefined]>([
  [{ pilot: { cni: { enabled: true } } }, true],
  [{ pilot: { cni: { enabled: false } } }, false],
  [{ pilot: { cni: { enabled: false } }, istio_cni: older }, true],
  [{ pilot: { cni: { enabled: false } }, istio_cni: {} }, false],
  [{ istio_cni: { enabled: false } }, false],
  [{ cni: { enabled: "true" } }, true],
  [{ pilot: {} }, undefined],
  [{}, undefined],
])("%j: istio-cni %s", (values, expected) => {
  expect(usesCni(values)).toBe(expected);
});

const env = (value: string) => ({ ENABLE_NATIVE_SIDECARS: value });

test.each<[string, Record<string, string>, string[], boolean | undefined]>([
  ["1.26.2", {}, ["v1.34.0"], false],
  ["1.26.2", env("true"), ["v1.30.0"], true],
  ["1.27.0-distroless", {}, ["v1.33.1", "v1.34.0"], true],
  ["1.27.0", {}, ["v1.33.1", "v1.32.9-eks-1"], false],
  ["1.28.0", env("false"), ["v1.34.0"], false],
  ["1.28.0", {}, [], undefined],
  ["latest", {}, ["v1.34.0"], undefined],
])("Istio %s with %j on %j: native sidecars %s", (tag, given, kubelets, expected) => {
  expect(hasNativeSidecars({ values: { global: { tag } }, env: given, kubelets })).toBe(expected);
  expect(hasNativeSidecars({ values: { global: { tag }, pilot: { env: given } }, env: {}, kubelets })).toBe(expected);
});
