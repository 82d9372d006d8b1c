import type { Outputs } from "../../engine/engine.ts";
import { didYouMean, isMapping, list, mapOf } from "../../plan/util/index.ts";
import { engineOf, openEngine } from "../../operations/stack/open-engine.ts";
import { chooseCluster } from "../../operations/stack/choose-cluster.ts";
import { readWords } from "../options/options.ts";
import { outputLines, printJson, printLine, printToStderr } from "../../system/output.ts";
import { buildSettings } from "../../operations/releases/build-settings.ts";
import type { Run } from "../../operations/stack/run.ts";
import { keepRunningSecrets } from "../../operations/secrets/kept-secrets.ts";
import { resolveUrls } from "../../operations/deploy/access-hints.ts";
import { createReleasedRun } from "../running/released-run.ts";

/** `npx quorum output [NAME]`: the outputs of a stack's last `up`. */
export async function output(argv: string[]): Promise<number> {
  const { words, options } = readWords("output", argv);
  const [name] = words;
  const run = await chooseCluster(await createReleasedRun(options, printToStderr));
  const showsSecrets = options["show-secrets"] === true;
  const choice = await engineOf(run);
  const isDirect = choice.engine === "direct";
  const opened = showsSecrets && isDirect ? await keepRunningSecrets(run) : run;
  const engine = await openEngine({ ...opened, engine: choice }, undefined, showsSecrets ? "required" : "available");
  const stored = await engine.outputs(showsSecrets);
  if (Object.keys(stored).length === 0)
    throw new Error(`stack ${options.stack} has no outputs; deploy it with npx quorum up --stack ${options.stack}`);
  // The direct engine stores the outputs before a load balancer has its address.
  const { outputs = stored } = isDirect ? await resolveUrls({ ...run, outputs: stored }) : {};
  const value = name === undefined ? outputs : selectOutput(outputs, name);
  if (options.json) printJson(name === undefined ? withBuilds(outputs, run) : value);
  else if (options.markdown) printLine(urlsMarkdown(options.stack, outputs));
  else if (isMapping(value)) for (const line of outputLines(value)) printLine(line);
  else printLine(typeof value === "string" ? value : JSON.stringify(value));
  return 0;
}

/** Adds what `--images-from` compares, if the stack builds images. */
function withBuilds(outputs: Outputs, { stack }: Run): Outputs {
  const builds = buildSettings(stack.config().images.builds);
  return Object.keys(builds).length > 0 ? { builds, ...outputs } : outputs;
}

/** A comment for a pull request. */
function urlsMarkdown(stack: string, outputs: Outputs): string {
  const urls = Object.entries(mapOf(outputs["urls"])).map(([name, url]) => `- ${name}: <${encodeURI(String(url))}>`);
  const lines = urls.length === 0 ? ["It has no URL: no service has `ingress` or `expose`."] : urls;
  return [`<!-- quorum stack: ${stack} -->`, `### Stack ${stack} is deployed`, "", ...lines].join("\n");
}

/** @param name a path as `up` prints it, such as `urls.web` @throws with the outputs that exist */
export function selectOutput(outputs: Outputs, name: string): unknown {
  const paths = (value: unknown, prefix: string): (readonly [string, unknown])[] =>
    typeof value === "object" && value !== null
      ? Object.entries(value).flatMap(([key, item]) => [
          [prefix + key, item] as const,
          ...paths(item, `${prefix}${key}.`),
        ])
      : [];
  const all = new Map(paths(outputs, ""));
  if (all.has(name)) return all.get(name);
  const near = didYouMean(name, [...all.keys()]);
  const fix = near === undefined ? `there are ${list(Object.keys(outputs))}` : `did you mean ${near}?`;
  throw new Error(`"${name}" is not an output of the stack; ${fix}`);
}
