import { type ClusterRecordFile, recordOf } from "../../config/record-file.ts";
import { encryptedOf, type ValuePath } from "../../config/encrypted.ts";
import { type Config, parseConfig, parseValue } from "../../config/parse.ts";
import { workspace } from "../../system/paths.ts";
import { linkKubeconfig } from "../../local/kubeconfig-link.ts";
import { onLocalRelease } from "../../local/local-kubernetes.ts";
import { reachDirectly } from "../../system/proxy.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { registryRuns } from "../../local/cluster-project.ts";
import { usesLocalRegistry } from "../../local/local-registry.ts";
import {
  type PulumiConfig,
  readStack,
  readStackSource,
  type StackOptions,
  type StackSource,
  withEnvironments,
} from "./read-stack.ts";
import { readUnavailable } from "../../local/unavailable-images.ts";
import { openEnvironments } from "./stack-environments.ts";

export { workspace };

type StackOverrides = Omit<StackOptions, "stack" | "source">;

/**
 * A stack whose files are read once, so that all steps of a command work with the same content. Only the cluster record is read at each
 * use, as the program writes it during `up`.
 */
export class Stack {
  readonly name: string;
  readonly options: StackOptions & { readonly source: StackSource };

  /** @throws naming the file, if it is missing or has problems */
  constructor(options: StackOptions) {
    this.name = options.stack;
    this.options = { ...options, source: options.source ?? readStackSource(workspace, options) };
  }

  /**
   * The validated configuration. Secrets are replaced with placeholders unless they are requested.
   *
   * @throws with all problems at once
   */
  config(overrides: StackOverrides = {}): Config {
    return parseValues(this.values(overrides));
  }

  /** The same values as the program gets them, not validated yet. */
  values(overrides: StackOverrides = {}): PulumiConfig {
    return readStack(workspace, { secrets: "placeholder", ...this.options, ...overrides });
  }

  /** The merged sections of its files and environments, without the overrides of this run. No secret is read. */
  sections(): Readonly<Record<string, unknown>> {
    const { source } = this.options;
    const opened = openEnvironments(workspace, source, { ...this.options, secrets: "placeholder" })?.values;
    return withEnvironments(source, opened, this.name);
  }

  with(overrides: StackOverrides): Stack {
    return new Stack({ ...this.options, ...overrides });
  }

  /** The stack with a further change of its sections, after those that it has. A `rewrite` in `with` replaces these instead. */
  changed(change: NonNullable<StackOptions["rewrite"]>): Stack {
    const { rewrite } = this.options;
    return this.with({ rewrite: (sections) => change(rewrite?.(sections) ?? sections) });
  }

  /** The stack as it is deployed from here: without the local registry if that is stopped, and without the images that it lacks. */
  onThisMachine(): Stack {
    const stack = this.with({ localRegistryRuns: registryRuns() });
    if (!usesLocalRegistry(stack.config())) return stack;
    return stack.with({ unavailableImages: readUnavailable(workspace, this.name) });
  }

  /** Reads the files again, after a step has written to one. */
  reload(): Stack {
    return new Stack({ ...this.options, source: undefined });
  }
}

/** The validated configuration of a stack, for code that needs it only once. */
export function loadStack(stack: string, overrides: StackOverrides = {}): Config {
  return parseValues(readStack(workspace, { secrets: "placeholder", ...overrides, stack }));
}

export function parseValues({ values, secretKeys }: PulumiConfig): Config {
  const prefix = `${sectionPrefix}:`;
  const ours = Object.entries(values).filter(([key]) => key.startsWith(prefix));
  const raw = Object.fromEntries(ours.map(([key, value]) => [key.slice(prefix.length), parseValue(value)]));
  const config = checked(
    raw,
    secretKeys.map((key) => key.slice(prefix.length)),
    encryptedOf(values),
    recordOf(values),
  );
  const { controlPlane } = config;
  if (controlPlane.mode === "existing") linkKubeconfig(controlPlane.kubeconfig);
  // Child processes such as kubectl or Pulumi must connect to these hosts directly, as no proxy can reach them.
  if (controlPlane.mode === "kubeadm" && controlPlane.local)
    reachDirectly(Object.values(controlPlane.hosts).map(({ address }) => address));
  return config;
}

const known = new Map<string, Config>();

/** Validates each configuration only once: several steps of a command read the same one. */
function checked(
  raw: Readonly<Record<string, unknown>>,
  secretSections: readonly string[],
  encrypted: readonly ValuePath[] | undefined,
  cluster: ClusterRecordFile | undefined,
): Config {
  const key = JSON.stringify([raw, secretSections, encrypted, cluster]);
  const config = known.get(key) ?? parseConfig(raw, { secretSections, encrypted, cluster });
  known.set(key, config);
  return onLocalRelease(config);
}
