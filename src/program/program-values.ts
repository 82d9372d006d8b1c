import * as pulumi from "@pulumi/pulumi";
import {
  didYouMean,
  list,
  mapOf,
  mapValues,
  type Problem,
  problemAt,
  refuse,
  withoutExpansion,
  withoutKeys,
} from "../plan/util/index.ts";
import type { DeployOptions, ProgramValues } from "./deploy-types.ts";
import { type StackConfig, writtenValue } from "./load-config.ts";

type Values = Pick<DeployOptions, "services" | "jobs">;
type Workload = StackConfig["services" | "jobs"][string];

/** @throws InputError for each key that `deploy` does not take, and each name that the stack file does not have */
export function checkProgramValues(config: StackConfig, values: Values): void {
  const problems = (["services", "jobs"] as const).flatMap((section) =>
    Object.entries(values[section] ?? {}).flatMap(([name, own]) => {
      const [key, names] = [`${section}.${name}`, Object.keys(config[section])];
      const meant = didYouMean(name, names);
      const fix = meant === undefined ? "add it there, or remove it here" : `did you mean ${meant}?`;
      return [
        ...(names.includes(name) ? [] : [problemAt(key, { rule: `is not in quorum:${section}`, fix })]),
        ...otherKeys(`${key}.`, own, ["env", "secrets"]),
        ...otherKeys(`${key}.secrets.`, own.secrets, ["env"]),
      ];
    }),
  );
  refuse("the arguments of deploy()", [
    ...otherKeys("", values, ["config", "dependsOn", "services", "jobs", "extend"]),
    ...problems,
  ]);
}

function otherKeys(prefix: string, given: unknown, allowed: readonly string[]): Problem[] {
  const fix = `use ${list(allowed, "or")}, and set everything else in config or in the stack file`;
  return Object.keys(withoutKeys(mapOf(given), ...allowed)).map((key) =>
    problemAt(`${prefix}${key}`, { rule: "is not an argument of deploy()", fix }),
  );
}

/** The configuration with the program's variables. Those of a service also reach what is `like` it, unless that has its own. */
export function withProgramValues(config: StackConfig, { services = {}, jobs = {} }: Values): StackConfig {
  const complete = <Item extends Workload>(item: Item, key: string, own: ProgramValues = {}): Item => {
    const written = writtenValue(`quorum:${key}.like`);
    const like = typeof written === "string" ? written : "";
    const [model, ofModel = {}] = [config.services[like], services[like]];
    const isOwn = (name: string) =>
      item.env[name] !== model?.env[name] || (name in item.secrets.env && !(name in (model?.secrets.env ?? {})));
    const inherited = (variables: ProgramValues["env"] = {}) =>
      withoutKeys(variables, ...Object.keys(variables).filter(isOwn));
    const secrets = { env: inherited(ofModel.secrets?.env) };
    return withVariables(withVariables(item, `services.${like}`, { env: inherited(ofModel.env), secrets }), key, own);
  };
  return {
    ...config,
    services: mapValues(config.services, (item, name) => complete(item, `services.${name}`, services[name])),
    jobs: mapValues(config.jobs, (item, name) => complete(item, `jobs.${name}`, jobs[name])),
  };
}

function withVariables<Item extends Workload>(item: Item, key: string, values: ProgramValues): Item {
  const env = mapValues(values.env ?? {}, (value, name) => literalIfSecret(asText(`${key}.env.${name}`, value)));
  const secret = mapValues(values.secrets?.env ?? {}, (value, name) =>
    pulumi.secret(asText(`${key}.secrets.env.${name}`, value)),
  );
  const names = Object.keys({ ...env, ...secret });
  if (names.length === 0) return item;
  return {
    ...item,
    env: { ...withoutKeys(item.env, ...names), ...withoutKeys(env, ...Object.keys(secret)) },
    envValueFrom: withoutKeys(item.envValueFrom, ...names),
    secrets: {
      ...item.secrets,
      env: { ...withoutKeys(item.secrets.env, ...names), ...secret },
      generated: withoutKeys(item.secrets.generated, ...names),
    },
  };
}

/** Only a plain value can refer to other variables. */
function literalIfSecret(value: pulumi.Output<string>): pulumi.Output<string> {
  return value.apply(async (text) => ((await pulumi.isSecret(value)) ? withoutExpansion(text) : text));
}

function asText(key: string, value: pulumi.Input<string | number | boolean>): pulumi.Output<string> {
  return pulumi.output(value).apply((known: unknown) => {
    if (typeof known === "string" || typeof known === "number" || typeof known === "boolean") return String(known);
    throw new Error(
      `${key} of deploy() is ${known === undefined || known === null ? "empty" : "an object"}, but a variable is a string, a number or a boolean; pass an output that has such a value`,
    );
  });
}
