import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { homeOf, inOrderOfReferences, portsOf, serviceDefaults } from "../../src/plan/services/index.ts";
import { allVariables } from "../platform/secret-environment.ts";
import type { WorkloadArgs } from "./args.ts";
import { tracing } from "./tracing.ts";

type EnvVar = k8s.types.input.core.v1.EnvVar;
type Strings = Readonly<Record<string, pulumi.Input<string>>>;

interface Process {
  readonly serviceName: string;
  /** Undefined for a service without versions. */
  readonly version?: string | undefined;
  readonly secretEnv: readonly EnvVar[];
}

/** All environment variables of a service's process. */
export function environment({ serviceName, version, secretEnv }: Process, args: WorkloadArgs): EnvVar[] {
  const { envValueFrom = {}, gracePeriodSeconds } = args;
  const defaults = serviceDefaults(args);
  const [main] = portsOf(args);
  const plain: Record<string, pulumi.Input<string>> = {
    ...(main !== undefined && { PORT: String(main.port) }),
    ...(!defaults.knowsUser && userVariables(serviceName, args)),
    ...defaults.variables({ serviceName, version, gracePeriodSeconds }),
  };
  const elsewhere = Object.entries(envValueFrom);
  for (const [name] of elsewhere) delete plain[name];
  const own = [
    ...(defaults.formsCluster && args.kind === "StatefulSet" ? podName(args) : []),
    ...elsewhere.map(([name, valueFrom]) => ({ name, valueFrom })),
    ...inOrder({ ...plain, ...args.env }, secretEnv, args.ordersVariables),
  ];
  const given = own.map(({ name }) => name as string);
  const { place, settings } = tracing(serviceName, { ...args, version }, given);
  return [...place, ...own, ...settings];
}

/** Plain and secret variables. A variable can only refer to earlier ones, so secrets come first if others refer to them. */
export function inOrder(plain: Strings, secret: readonly EnvVar[], ordersPlain = false): EnvVar[] {
  const all = allVariables(ordersPlain ? inOrderOfReferences(plain) : plain, secret);
  const names = secret.map(({ name }) => `$(${name as string})`);
  const isNamed = Object.values(plain).some(
    (value) => typeof value === "string" && names.some((name) => value.includes(name)),
  );
  return isNamed ? [...secret, ...all.slice(0, all.length - secret.length)] : all;
}

/** Pods of a StatefulSet find each other by names that start with the pod's own. */
function podName({ env = {}, envValueFrom = {} }: WorkloadArgs): EnvVar[] {
  const name = "POD_NAME";
  if (env[name] !== undefined || envValueFrom[name] !== undefined) return [];
  return [{ name, valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }];
}

/** An image that does not know its user ID needs these: some programs look for an entry in /etc/passwd otherwise, and exit. */
function userVariables(serviceName: string, args: WorkloadArgs): Strings {
  return args.user === undefined ? { HOME: homeOf(mountedPaths(args)) ?? "/tmp", USER: serviceName } : {};
}

function mountedPaths({ volumes = {}, mounts = {}, config = {}, secrets = {} }: WorkloadArgs): string[] {
  const directories = [...Object.values(volumes), ...Object.values(mounts)].map(({ mountPath }) => mountPath);
  return [...directories, ...Object.keys(config), ...Object.keys(secrets.files ?? {})];
}
