import { withoutKeys } from "../../../plan/util/index.ts";
import type { ComposeService, ProjectFiles, Report } from "../app.ts";
import { dotenvOf } from "../compose/compose-environment.ts";
import { pairsOf } from "../compose/compose-file.ts";
import { hostEnvKey } from "../compose/dockerfile-project.ts";
import { dockerfileOf, publicImage } from "../images/builds.ts";
import { variablesOf } from "../images/dockerfile.ts";
import { isForPrograms, portByName, similarKnownImage } from "../images/image-ports.ts";
import type { ServiceEnvironment } from "../secrets/plan-secrets.ts";
import { isOwnCode } from "./call-graph.ts";
import { withLabels } from "./detected-calls.ts";
import { listenersOf } from "./listeners.ts";
import { hostPorts } from "./ports.ts";

const loopback = String.raw`(?:localhost|127\.0\.0\.1|0\.0\.0\.0)`;
const alone = new RegExp(`^${loopback}$`);
const withPort = new RegExp(String.raw`(?<![\w.-])${loopback}:(\d+)`, "g");
const withoutPort = new RegExp(String.raw`^((\w+)[\w+]*://(?:[^/]*@)?)${loopback}(?=[/?]|$)`);
const withoutDevPackages = /--(prod|omit[= ]dev|only[= ]prod)/;

/** Adapts variables that are for running the code outside Docker, where the other services are on localhost. */
export function withoutLoopback(
  environment: ServiceEnvironment,
  service: ComposeService,
  {
    services,
    files,
    report,
  }: { readonly services: readonly ComposeService[]; readonly files: ProjectFiles; readonly report: Report },
): ServiceEnvironment {
  if (!isOwnCode(service, files)) return environment;
  const isForHost = hostEnvKey in service.keys;
  const { own, hasPorts } = service.image?.built ?? {};
  // As with dotenv, the file only has defaults for what the image does not set.
  const ofImage = Object.keys(variablesOf(own?.Env));
  const written = new Map(pairsOf(service.keys["environment"]));
  const inFile = withoutKeys(dotenvOf(service.keys, files), ...ofImage, ...Object.keys(environment.values));
  const values: Record<string, string> = {
    ...withoutKeys(environment.values, ...ofImage.filter((key) => isForHost && !written.has(key))),
    ...inFile,
  };
  const exposed = hasPorts === true ? (service.image?.ports ?? []).map(({ number }) => String(number)) : [];
  if (isForHost && !written.has("PORT") && "PORT" in values && !exposed.includes(values["PORT"] ?? ""))
    values["PORT"] = exposed[0] ?? values["PORT"] ?? "";
  // Code in development mode loads packages that such an image lacks.
  if (isForHost && values["NODE_ENV"] === "development" && withoutDevPackages.test(dockerfileOf(service.keys, files)))
    values["NODE_ENV"] = "production";
  const path = ["services", service.name];
  for (const key of ["PORT", "NODE_ENV"])
    if (key in values && values[key] !== (environment.values[key] ?? inFile[key]))
      report(path, "unlike in the env file, {} is set, to match the Dockerfile", `${key}=${values[key]}`);
  const listening = hostPorts(service.keys["ports"]).map(({ number }) => String(number));
  const targets = services.flatMap(({ name, keys }) => {
    const image = publicImage(keys, files);
    if (name === service.name || !(isForHost || isForPrograms(image))) return [];
    const [usual, published] = [portByName(image), hostPorts(keys["ports"])];
    const ports = published.length > 0 || usual === undefined ? published : [{ number: usual, published: usual }];
    return ports.map((port) => ({ ...port, name, product: similarKnownImage(image) }));
  });
  const at = (port = "") =>
    [...exposed, ...listening].includes(port)
      ? undefined
      : (targets.find(({ published }) => String(published) === port) ??
        targets.find(({ number }) => String(number) === port));
  const named = (word: string) =>
    targets.find(({ product }) => product !== undefined && word.toLowerCase().startsWith(product));
  for (const [key, value] of Object.entries(values).filter(([, text]) => new RegExp(loopback).test(text))) {
    if (alone.test(value)) {
      const portKey = key.replace(/(HOST(NAME)?|SERVER|URL|ADDR(ESS)?)$/, "PORT");
      const port = values[portKey];
      const target = port === undefined ? named(key) : at(port);
      if (target !== undefined)
        Object.assign(values, { [key]: target.name }, port && { [portKey]: String(target.number) });
      else if (isForHost && (key === "HOST" || listenersOf([], { [portKey]: port ?? "" }).length > 0))
        values[key] = "0.0.0.0";
    } else
      values[key] = value
        .replace(withPort, (all, port: string) => {
          const target = at(port);
          return target === undefined ? all : `${target.name}:${target.number}`;
        })
        .replace(withoutPort, (all, start: string, scheme: string) => {
          const target = named(scheme);
          return target === undefined ? all : start + target.name;
        });
    if (values[key] !== value) report(path, "localhost is the pod itself, so it is replaced in {}", key);
    else if (isForHost && !value.startsWith("0.0.0.0"))
      report(path, "localhost in {} is the pod itself; if another server is meant: set its address in env", key);
  }
  // Variables override the addresses of the code's own .env that are wrong here.
  for (const [key, value] of Object.entries(inFile))
    if (withLabels(values[key] ?? "", key, services) === value) delete values[key];
  return { ...environment, values };
}
