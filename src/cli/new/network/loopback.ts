import type { ComposeService } from "../app.ts";
import type { App } from "../compose-service.ts";
import { hostEnvKey } from "../compose/dockerfile-project.ts";
import type { Variables } from "../compose/variables.ts";
import { publicImage } from "../images/builds.ts";
import { isForPrograms, portByName, similarKnownImage } from "../images/image-ports.ts";
import { listenersOf } from "./listeners.ts";
import { dockerfilePorts, hostPorts } from "./ports.ts";

const loopback = String.raw`(?:localhost|127\.0\.0\.1|0\.0\.0\.0)`;
const alone = new RegExp(`^${loopback}$`);
const withPort = new RegExp(String.raw`(?<![\w.-])${loopback}:(\d+)`, "g");
const withoutPort = new RegExp(String.raw`^((\w+)[\w+]*://(?:[^/]*@)?)${loopback}(?=[/?]|$)`);

/** Replaces localhost, where code outside Docker finds the other services, with their names. */
export function withoutLoopback(
  variables: Variables,
  service: ComposeService,
  { services, files, report }: Pick<App, "services" | "files" | "report">,
): Record<string, string> {
  const values = { ...variables };
  const isForHost = hostEnvKey in service.keys;
  const path = ["services", service.name];
  const exposed = dockerfilePorts(service);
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
  return values;
}
