import { inheritFrom } from "../../config/inherit.ts";
import { parseImage } from "../../plan/images/index.ts";
import { isMapping } from "../../plan/util/index.ts";

type Workload = Readonly<Record<string, unknown>>;
type Workloads = Readonly<Record<string, Workload>>;
type Strings = Readonly<Record<string, string>>;

interface Stack {
  readonly sections: Readonly<Record<string, unknown>>;
  /** For the secrets file: key in the stack file to value. */
  readonly secrets: Strings;
}

/** Keys that a service or a job inherits by `like`, and that it can omit if it has the same value. */
const inherited = [
  ...["image", "envFrom", "secrets", "config", "user", "writable", "tmp", "resources"],
  ...["calls", "outbound", "placement"],
];
/** With fewer variables in common, a reference is harder to read than its content. */
const minVariables = 4;

const same = (item: unknown, other: unknown) => JSON.stringify(item) === JSON.stringify(other);
const envOf = ({ env }: Workload): Record<string, unknown> => (isMapping(env) ? env : {});

/**
 * Lets workers and jobs refer to the service that they share their configuration with, so that each variable is in the stack file once.
 */
export function withLikes({ sections, secrets }: Stack): Stack {
  const services = (sections["services"] ?? {}) as Workloads;
  const bases = new Map<string, Workload>();
  const dropped = new Set<string>();
  const shorten = (section: "services" | "jobs", all: Workloads): Workloads =>
    Object.fromEntries(
      Object.entries(all).map(([name, one]) => {
        const base = [...bases].find(([other, keys]) =>
          canInherit({ key: `${section}.${name}`, one }, { key: `services.${other}`, one: keys }, secrets),
        );
        if (base === undefined) {
          if (section === "services") bases.set(name, one);
          return [name, one];
        }
        const [like, keys] = base;
        if (same(one["secrets"], keys["secrets"])) dropped.add(`${section}.${name}.secrets.`);
        return [name, { like, ...different(one, keys) }];
      }),
    );
  const shortened = {
    ...sections,
    ...(sections["services"] !== undefined && { services: shorten("services", services) }),
    ...(sections["jobs"] !== undefined && { jobs: shorten("jobs", sections["jobs"] as Workloads) }),
  };
  const kept = Object.entries(secrets).filter(([key]) => ![...dropped].some((start) => key.startsWith(start)));
  return { sections: shortened, secrets: Object.fromEntries(kept) };
}

interface Named {
  readonly key: string;
  readonly one: Workload;
}

/** The same image, or two of which one has the other's name with a suffix, such as example/shop and example/shop-worker. */
function isSameApp(item: unknown, other: unknown): boolean {
  const [first = "", second = ""] = [item, other].map((image) => parseImage(String(image))?.repository ?? "").sort();
  return item === other || (!first.startsWith("library/") && second.startsWith(`${first}-`));
}

/** Whether a workload has everything that it would inherit. */
function canInherit({ key, one }: Named, base: Named, secrets: Strings): boolean {
  const [own, others] = [envOf(one), envOf(base.one)];
  const missing = [
    ...inherited.filter((name) => base.one[name] !== undefined && one[name] === undefined),
    ...Object.keys(others).filter((name) => !(name in own)),
  ];
  if (missing.length > 0 || !isSameApp(one["image"], base.one["image"])) return false;
  // It must not get a secret, a file or a permission that only the base has.
  if (
    inheritFrom(`quorum:${key}`, { ...different(one, base.one), like: "base" }, { base: base.one }).warnings.length > 0
  )
    return false;
  const valuesOf = (start: string) =>
    Object.entries(secrets).flatMap(([name, value]) =>
      name.startsWith(`${start}.secrets.`) ? [[name.slice(start.length), value]] : [],
    );
  const hasSecrets = same(one["secrets"], base.one["secrets"]);
  // The same names with other values would be replaced by the base's.
  if (hasSecrets && !same(valuesOf(key), valuesOf(base.key))) return false;
  const shared = Object.entries(others).filter(([name, value]) => same(own[name], value)).length;
  const groups = hasSecrets && isMapping(one["secrets"]) ? Object.values(one["secrets"]).filter(isMapping) : [];
  return shared + groups.reduce((sum, names) => sum + Object.keys(names).length, 0) >= minVariables;
}

function different(item: Workload, base: Workload): Workload {
  const others = envOf(base);
  const env = Object.fromEntries(Object.entries(envOf(item)).filter(([name, value]) => !same(value, others[name])));
  const kept = Object.entries(item).filter(
    ([name, value]) => name !== "env" && !(inherited.includes(name) && same(value, base[name])),
  );
  return { ...Object.fromEntries(kept), ...(Object.keys(env).length > 0 && { env }) };
}
