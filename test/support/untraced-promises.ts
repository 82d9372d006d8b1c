// Pulumi's SDK captures a stack for each of its promises, which takes a twentieth of a program's time and only serves to debug leaks.
import { createRequire } from "node:module";
import "@pulumi/pulumi";

// The SDK declares no types for this.
const sdk = createRequire(import.meta.url)("@pulumi/pulumi/runtime/debuggable") as {
  readonly debugPromiseLeaks: boolean;
  debuggablePromise: (promise: unknown, context: unknown) => unknown;
};
const { debuggablePromise } = sdk;

function untraced(promise: unknown, context: unknown): unknown {
  const { stackTraceLimit } = Error;
  // V8 formats even an empty stack, unless the limit is no number.
  Reflect.set(Error, "stackTraceLimit", undefined);
  try {
    return debuggablePromise(promise, context);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

// This module is evaluated again after `vi.resetModules()`.
if (!sdk.debugPromiseLeaks && debuggablePromise.name !== untraced.name) sdk.debuggablePromise = untraced;
