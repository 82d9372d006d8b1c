// A sequence is steps with semicolons between them, which start from release 1 of `firstSettings`:
//
//   up web.port=3000 web.fault=crash   commits these changes of app.ts's settings, and deploys; a bare `up` changes nothing
//   rollback, rollback 2, restart web  run these commands
//   secret second                      sets the secret; the app crashes with the value `mistyped`
//   break worker                       damages the data of a service
//   scale worker 0, job suspend nightly run these commands, as do `scale worker reset` and `job resume nightly`
//   kubectl worker replicas            adds a pod by hand; `kubectl web DEBUG` adds a variable
//   restore, lose                      give the database older data, or an empty claim
//   repeat, advice                     run the last command again, or the one that it has advised
//   recover                            runs a command that leads back to a release that serves, unless one does, and then what it advises
//   older up                           runs a step in a clone that lacks the latest commit
//   up web.v=2 !rollout                interrupts a step at one of the `moments`
//   up web.v=2 ~rollout                drops its connection there, for 90 s
//   secret second <12                  has begun before the previous step, which ran between its 12th and 13th request
import { isDeepStrictEqual } from "node:util";
import { templateOf } from "../../src/engine/kubernetes/live-fields.ts";
import { hasSucceeded } from "../../src/engine/kubernetes/readiness.ts";
import { isReady } from "../support/running-cluster/kubelet.ts";
import { commitApp, edit, firstSettings, mistyped, settingsIn } from "./app.ts";
import type { Command, Model, Outcome, Release } from "./model.ts";
import {
  containedIn,
  databaseClaim,
  dataOf,
  differences,
  editsOf,
  find,
  latestReleaseIn,
  migrationsIn,
  type Objects,
  podsOf,
  secretOf,
  unreadyIn,
  variablesOf,
  workloadsIn,
} from "./objects.ts";
import { brokenRules, changedIn, isMixed, isSuperseded } from "./rules.ts";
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
    contained: {},
    schema: [],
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
  let model = await takeOne(world, before, step);
  for (let advised = 0; step === "recover" && model !== before && advised < 2; advised++)
    model = await takeOne(world, model, "advice");
  return model;
}

async function takeOne(world: World, before: Model, step: string): Promise<Model> {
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
  if (verb === "kubectl") {
    const [live, field = ""] = [find(model.objects, "Deployment", name), words[1]];
    const isBusy = editsOf(live).includes(field) || name in model.contained || unreadyIn(model.objects).includes(name);
    if (live === undefined || isBusy || secretOf(model.objects, "web") === mistyped) return undefined;
    world.edit?.(name, field);
    return {};
  }
  if (verb === "restore" || verb === "lose") {
    if (podsOf(model.objects, "db").length !== 1 || unreadyIn(model.objects).includes("db")) return undefined;
    world.replaceData?.(verb);
    return { schema: [] };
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
    case "scale":
      return workloadsIn(objects).some(({ metadata }) => metadata.name === words[0]) ? { line } : undefined;
    case "job":
      return find(objects, "CronJob", "nightly") && { line };
    case "secret":
      return { line: setSecret, input: words[0] };
    case "repeat":
      return last && { ...last, isAdvised: false, earlierAdvice: 0 };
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
    ...end.matchAll(
      /npx quorum (up|rollback(?: \d+)?|secret set|scale \w+ \w+)(?: \S*API_KEY)? --stack [\w-]+((?: --[\w-]+)*)/g,
    ),
  ];
  const [, line, flags] = advice.at(-1) ?? [];
  if (line === undefined) return undefined;
  const command = line === "secret set" ? { line: setSecret, input: "corrected" } : { line: `${line}${flags}` };
  const earlierAdvice = last.isAdvised === true ? (last.earlierAdvice ?? 0) + 1 : 0;
  return { ...command, isOlder: last.isOlder, isAdvised: true, earlierAdvice };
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
  const isWritten = run.code === 0 || /is deployed, except/.test(run.text);
  const isDeployed = wish !== undefined && isWritten && (number === before.deployed || !releases.has(number));
  if (isDeployed)
    releases.set(number, {
      settings: run.input ? wish.settings : settings,
      commit: wish.commit,
      objects: after.objects,
    });
  else if (wish !== undefined && !releases.has(number)) releases.set(number, { ...wish, objects: undefined });
  const isStored = run.input !== undefined && (run.code === 0 || /: (stored|encrypted) in/.test(run.text));
  const values = isStored && !isSuperseded(outcome) ? [...before.secrets, run.input] : before.secrets;
  const secrets =
    (run.code === 0 || (isWritten && !unreadyIn(after.objects).includes("web"))) && /^(up|secret)/.test(run.line)
      ? values.slice(-1)
      : values;
  const changed = run.isInterrupted && wish ? changedIn(before, wish) : [];
  const unfinished =
    isDeployed || (run.input === undefined && / serves$/m.test(run.text)) ? [] : [...before.unfinished, ...changed];
  // A rollback keeps the value of a secret that got through while its service was down.
  const keepsBadSecret = before.isStillDown === true && secretOf(after.objects, "web") === mistyped;
  const result = isDeployed
    ? { deployed: number, served: number, isStillDown: run.code !== 0 || keepsBadSecret }
    : {
        served: Number(/failed; release (\d+) serves/.exec(run.text)?.[1] ?? before.served),
        isStillDown: before.isStillDown === true || run.text.includes("nothing is undone"),
      };
  const ran = migrationsIn(after.objects).filter(
    ({ metadata }) => !before.objects.some((job) => hasSucceeded(job) && job.metadata["uid"] === metadata["uid"]),
  );
  const isNewDatabase = find(before.objects, "PersistentVolumeClaim", databaseClaim) === undefined;
  const schema = [...(isNewDatabase ? [] : before.schema), ...ran.map((job) => variablesOf(job)["MIGRATION"] ?? "")];
  const contained = containedAfter(outcome, run);
  return { ...outcome, wish, after: { ...after, releases, secrets, unfinished, contained, schema, ...result } };
}

/** A service that is removed takes its containment with it. */
function containedAfter({ before, after }: Outcome, { line, text }: NonNullable<Outcome["run"]>): Model["contained"] {
  const [verb, first = "", second = ""] = line.split(" ");
  const [name, wanted] = verb === "job" ? [second, first === "suspend" ? "0" : "reset"] : [first, second];
  const isDone = (verb === "job" || verb === "scale") && !/nothing was changed|is not a service/.test(text);
  const all = Object.entries({ ...before.contained, ...(isDone && { [name]: Number(wanted) }) });
  const uidIn = ({ objects }: Model, each: string) => containedIn(objects, each)?.metadata["uid"];
  return Object.fromEntries(
    all.filter(([each, pods]) => !Number.isNaN(pods) && uidIn(after, each) === uidIn(before, each)),
  );
}

function wishOf({ before, after }: Outcome, { line, text, isOlder }: NonNullable<Outcome["run"]>): Release | undefined {
  const [verb, named] = line.split(" ");
  if (verb === "rollback") return before.releases.get(Number(named ?? /rolling back to release (\d+)/.exec(text)?.[1]));
  if (verb === "secret") return before.releases.get(before.served);
  const commit = after.commits.length - (isOlder === true ? 2 : 1);
  return verb === "up" ? { settings: after.commits[commit] ?? {}, commit } : undefined;
}
