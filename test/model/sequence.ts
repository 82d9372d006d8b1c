// A sequence is steps with semicolons between them, which start from release 1 of `firstSettings`:
//
//   up web.port=3000 web.fault=crash   commits these changes of app.ts's settings, and deploys; a bare `up` changes nothing
//   rollback, rollback 2, restart web  run these commands
//   secret second                      sets the secret; the app crashes with the value `mistyped`
//   break worker                       damages the data of a service
//   repeat, advice                     run the last command again, or the one that it has advised
//   recover                            runs the one command that must lead back to a release that serves, unless one does
//   older up                           runs a step in a clone that lacks the latest commit
//   up web.v=2 !rollout                interrupts a step at one of the `moments`
//   up web.v=2 ~rollout                drops its connection there, for 90 s
//   secret second <12                  has begun before the previous step, which ran between its 12th and 13th request
import { isDeepStrictEqual } from "node:util";
import { templateOf } from "../../src/engine/kubernetes/live-fields.ts";
import { isReady } from "../support/running-cluster/kubelet.ts";
import { commitApp, edit, firstSettings, mistyped, settingsIn } from "./app.ts";
import type { Command, Model, Outcome, Release } from "./model.ts";
import {
  dataOf,
  differences,
  find,
  latestReleaseIn,
  type Objects,
  podsOf,
  secretOf,
  unreadyIn,
  workloadsIn,
} from "./objects.ts";
import { brokenRules, changedIn, isMixed } from "./rules.ts";
import type { World } from "./world.ts";

const setSecret = "secret set API_KEY";

export const stepsOf = (sequence: string): string[] => sequence.split(";").map((step) => step.trim());

/** Deploys release 1, and takes the steps. @throws BrokenRule */
export async function runSequence(world: World, sequence: string): Promise<Model> {
  let model = await deployFirst(world);
  for (const step of stepsOf(sequence)) model = await takeStep(world, model, step);
  return model;
}

export async function deployFirst(world: World): Promise<Model> {
  await commitApp(world, firstSettings);
  const { code, text } = await world.run(setSecret, { input: "first" });
  if (code !== 0) throw new Error(text);
  const empty = {
    releases: new Map(),
    deployed: 0,
    served: 0,
    unfinished: [],
    poisoned: [],
    objects: [],
    transcript: [],
  };
  return {
    ...(await takeStep(world, { ...empty, commits: [firstSettings], secrets: ["first"] }, "up")),
    transcript: [],
  };
}

export class BrokenRule extends Error {
  readonly sequence: string;

  constructor({ transcript, status }: Model, problems: readonly string[]) {
    const sequence = transcript.map(({ step }) => step).join("; ");
    const outputs = [...transcript, { step: "status", ...status }].map(({ step, text }) => `$ ${step}\n${text}`);
    super([`QUORUM_SEQUENCE='${sequence}'`, ...problems, "", ...outputs].join("\n"));
    this.sequence = sequence;
  }
}

/** Takes a step, and checks the rules. @returns the same model if the step is not possible now @throws BrokenRule */
export async function takeStep(world: World, before: Model, step: string): Promise<Model> {
  const acted = await act(world, before, step);
  if (acted === undefined) return before;
  const { run, ...changed } = acted;
  await world.settle();
  const seen = { objects: await world.objects(), page: await world.visit(), status: await world.run("status") };
  const transcript = [...before.transcript, { step, text: run ? `${run.text}exit code ${run.code}` : "" }];
  const observed = { ...before, ...changed, ...seen, ...(run && { last: run }), transcript };
  const outcome = learn({ before, after: observed, run, settings: settingsIn(seen.objects, world) });
  const problems = brokenRules(outcome);
  if (problems.length > 0) throw new BrokenRule(observed, problems);
  return outcome.after;
}

async function act(
  world: World,
  model: Model,
  step: string,
): Promise<(Partial<Model> & Pick<Outcome, "run">) | undefined> {
  const [, older, line = "", mark, moment] = /^(older )?(.*?)(?: ([!~<])(\w+))?$/.exec(step) ?? [];
  const [verb = "", ...words] = line.split(" ");
  const [name = ""] = words;
  if (verb === "break") {
    const pods = podsOf(model.objects, name);
    if (pods.length === 0 || !pods.every(isReady)) return undefined;
    await world.poison(name);
    return { poisoned: [...model.poisoned, ...pods.map(dataOf)] };
  }
  const command = commandOf(model, verb, words);
  const isOlder = older !== undefined || command?.isOlder === true;
  if (command === undefined || (isOlder && model.commits.length < 2)) return undefined;
  const changes = words.filter((word) => word.includes("="));
  const added = changes.length === 0 ? [] : [edit(model.commits.at(-1) ?? {}, changes)];
  for (const settings of added) await commitApp(world, settings);
  const overtakenAfter = mark === "<" ? Number(moment) : undefined;
  const isDue =
    moment === undefined || mark === "<" ? undefined : moments[moment as keyof typeof moments](model.objects);
  let isInterrupted = false;
  const interruptsAt = isDue && mark === "!" ? (objects: Objects) => (isInterrupted ||= isDue(objects)) : undefined;
  const dropsAt = mark === "~" ? isDue : undefined;
  if (isOlder) await world.checkOut(1);
  const result = await world.run(command.line, { input: command.input, interruptsAt, dropsAt, overtakenAfter });
  if (isOlder) await world.checkOut(0);
  return {
    commits: [...model.commits, ...added],
    run: { ...command, ...result, isOlder, isInterrupted, isOvertaken: mark === "<" },
  };
}

function commandOf(model: Model, verb: string, words: readonly string[]): Command | undefined {
  const { last, objects, releases, served } = model;
  const line = [verb, ...words.filter((word) => !word.includes("="))].join(" ");
  switch (verb) {
    case "up":
      return { line };
    case "rollback":
      return words.every((number) => releases.has(Number(number))) ? { line } : undefined;
    case "restart":
      return words.every((name) => model.commits.at(-1)?.[`${name}.v`] && podsOf(objects, name)[0])
        ? { line }
        : undefined;
    case "secret":
      return { line: setSecret, input: words[0] };
    case "repeat":
      return last && { ...last, isAdvised: false };
    case "advice":
      return adviceOf(model);
    case "recover": {
      // A rollback keeps the values of secrets.
      if (secretOf(objects, "web") === mistyped) return { line: setSecret, input: "corrected", isAdvised: true };
      const serves = !isMixed(model) && unreadyIn(objects).length === 0;
      return serves ? undefined : { line: `rollback ${served}`, isAdvised: true };
    }
    default:
      throw new Error(`"${verb}" is not a step`);
  }
}

/** The command that a failed run has advised. */
function adviceOf({ last }: Model): Command | undefined {
  if (last === undefined || last.code === 0) return undefined;
  const end = last.text.slice(last.text.lastIndexOf("\nquorum: ") + 1);
  if (end.includes("the same command again")) return { ...last, isAdvised: false };
  const advice = [
    ...end.matchAll(/npx quorum (up|rollback(?: \d+)?|secret set)(?: \S*API_KEY)? --stack [\w-]+((?: --[\w-]+)*)/g),
  ];
  const [, line, flags] = (end.includes("First ") ? advice[0] : advice.at(-1)) ?? [];
  if (line === undefined) return undefined;
  const command = line === "secret set" ? { line: setSecret, input: "corrected" } : { line: `${line}${flags}` };
  return { ...command, isOlder: last.isOlder, isAdvised: true };
}

const rollingIn = (before: Objects, now: Objects): number =>
  workloadsIn(now).filter((workload) => {
    const earlier = find(before, workload.kind, workload.metadata.name);
    return earlier === undefined || !isDeepStrictEqual(templateOf(earlier), templateOf(workload));
  }).length;

/** When a run is interrupted. Each gets the objects before the run, and then those during it. */
export const moments = {
  /** Its release is recorded. */
  record: (before) => (now) => latestReleaseIn(now) > latestReleaseIn(before),
  /** The first object of the app has changed. */
  change: (before) => (now) => differences(before, now).length > 0 || secretOf(before, "web") !== secretOf(now, "web"),
  /** A workload has a new template. */
  rollout: (before) => (now) => rollingIn(before, now) > 0,
  /** The automatic rollback has restored its first template. */
  revert: (before) => {
    let most = 0;
    return (now) => rollingIn(before, now) < (most = Math.max(most, rollingIn(before, now)));
  },
} satisfies Record<string, (before: Objects) => (now: Objects) => boolean>;

/** Adds the release and the secret of a run to the model. */
function learn(outcome: Outcome): Outcome {
  const { before, after, run, settings } = outcome;
  if (run === undefined) return outcome;
  const [wish, number] = [wishOf(outcome, run), latestReleaseIn(after.objects)];
  const releases = new Map(before.releases);
  const isDeployed = wish !== undefined && run.code === 0 && (number === before.deployed || !releases.has(number));
  if (isDeployed) releases.set(number, { settings, commit: wish.commit, objects: after.objects });
  else if (wish !== undefined && !releases.has(number)) releases.set(number, { ...wish, objects: undefined });
  const isStored = run.input !== undefined && (run.code === 0 || /: (stored|encrypted) in/.test(run.text));
  const values = isStored ? [...before.secrets, run.input] : before.secrets;
  const secrets = run.code === 0 && /^(up|secret)/.test(run.line) ? values.slice(-1) : values;
  const changed = run.isInterrupted && wish ? changedIn(before, wish) : [];
  const unfinished = isDeployed || / serves$/m.test(run.text) ? [] : [...before.unfinished, ...changed];
  const result = isDeployed
    ? { deployed: number, served: number, isStillDown: false }
    : {
        served: Number(/failed; release (\d+) serves/.exec(run.text)?.[1] ?? before.served),
        isStillDown: before.isStillDown === true || run.text.includes("nothing is undone"),
      };
  return { ...outcome, wish, after: { ...after, releases, secrets, unfinished, ...result } };
}

function wishOf({ before, after }: Outcome, { line, text, isOlder }: NonNullable<Outcome["run"]>): Release | undefined {
  const [verb, named] = line.split(" ");
  if (verb === "rollback") return before.releases.get(Number(named ?? /rolling back to release (\d+)/.exec(text)?.[1]));
  if (verb === "secret") return before.releases.get(before.served);
  const commit = after.commits.length - (isOlder === true ? 2 : 1);
  return verb === "up" ? { settings: after.commits[commit] ?? {}, commit } : undefined;
}
