// What must be true after every step of every sequence. A rule yields a sentence for each violation.
import { isDeepStrictEqual } from "node:util";
import { specOf } from "../../src/engine/kubernetes/live-fields.ts";
import { isReady } from "../support/running-cluster/kubelet.ts";
import { mistyped, services, type Settings } from "./app.ts";
import type { Model, Outcome, Release } from "./model.ts";
import {
  containedIn,
  dataOf,
  describeDifference,
  type Difference,
  differences,
  editsOf,
  find,
  podsOf,
  secretOf,
  storedSecretIn,
  unreadyIn,
  variablesOf,
  workloadsIn,
} from "./objects.ts";

type Problems = Generator<string, void>;

const rules: Readonly<Record<string, (outcome: Outcome) => Problems>> = {
  *"the release that quorum names is the one that runs"(outcome) {
    const { after, run } = outcome;
    for (const [speaker, text = ""] of [
      ["the command", run?.text],
      ["status", after.status?.text],
    ])
      for (const [claim, number, rest = ""] of text.matchAll(
        /release (\d+)(?: \(\w+\))? (?:is deployed|serves)(, except.*| (?:(?!release)[^;\n])*)?/g,
      )) {
        const release = after.releases.get(Number(number));
        const problems = rest.startsWith(" ") ? otherPods(after, release, rest) : otherObjects(outcome, release, rest);
        for (const problem of problems) yield `${speaker} says "${claim}", but ${problem}`;
      }
    if (
      run?.code === 0 &&
      outcome.wish !== undefined &&
      (run.input === undefined || / is deployed$/m.test(run.text)) &&
      unreadyIn(after.objects).length === 0 &&
      !new RegExp(`release ${after.deployed}\\b.* serves`).test(after.status?.text ?? "")
    )
      yield `status does not say that release ${after.deployed} serves`;
    if (after.status?.code === 0)
      for (const name of unreadyIn(after.objects)) yield `status exits with 0, but ${name} is not ready`;
  },

  *"a run fails only for what it changes or needs"(outcome) {
    const { before, after, run, wish } = outcome;
    if (run === undefined || run.isInterrupted) return;
    // An interrupted release may have removed a file from its ConfigMap, so that no pod of the old template starts.
    const lacksFile =
      run.input !== undefined &&
      before.unfinished.includes("web") &&
      /web cannot start[^]*npx quorum rollback/.test(run.text);
    if (run.code !== 0 && !lacksFile && !isBad(outcome) && !needsDamaged(outcome) && !isRightlyRefused(outcome))
      yield "it has failed without a fault of its own";
    if (run.code === 0 && wish !== undefined && run.input === undefined)
      for (const name of unreadyIn(after.objects).filter((each) => unreadyIn(before.objects).includes(each)))
        if (!new RegExp(`warning: .*\\b${name}\\b`).test(run.text)) yield `no warning says that ${name} is down`;
  },

  *"exit code 0 means that the wish is met"(outcome) {
    const { before, after, run, wish } = outcome;
    if (run?.code !== 0) return;
    const [verb, name = ""] = run.line.split(" ");
    if (verb === "restart") {
      const old = podsOf(before.objects, name).map(({ metadata }) => metadata["uid"]);
      if (podsOf(after.objects, name).some((pod) => old.includes(pod.metadata["uid"]) || !isReady(pod)))
        yield `${name} has a pod that is old or not ready`;
      return;
    }
    if (verb === "secret") {
      const { secrets, page, objects } = after;
      if (page !== undefined && !page.text.includes(`key=${secrets.at(-1)} `)) yield `visitors get "${page.text}"`;
      for (const user of ["web", "nightly"])
        if (![undefined, secrets.at(-1)].includes(secretOf(objects, user))) yield `${user} has another value`;
      if (unreadyIn(objects).includes("web")) yield "web is not ready";
    }
    if (verb !== "up" && verb !== "rollback") return;
    if (verb === "rollback" && wish?.objects === undefined) yield "it has restored a release that was never deployed";
    if (verb === "up" && isBehind(outcome)) yield "an older clone has undone a later release";
    yield* otherObjects(outcome, wish, exceptionsIn(run.text));
  },

  *"a bad release never becomes a success, however often it is repeated"(outcome) {
    if (outcome.run?.code === 0 && isBad(outcome) === "surely") yield "the run exits with 0";
  },

  *"the advised commands work, and at most three lead back to a release that serves"(outcome) {
    const { run, wish } = outcome;
    const [, stopped] = /npx quorum scale (\w+) 0/.exec(run?.text ?? "") ?? [];
    if (stopped && run?.line.startsWith("scale") === false && podsOf(outcome.after.objects, stopped).some(isReady))
      yield `it advises to stop ${stopped}, which has a ready pod`;
    if (run?.isAdvised !== true || run.isInterrupted || run.code === 0) return;
    // Quorum cannot know whether the code of a clone that it has refused is good.
    if (run.line.includes("--allow-")) return;
    if (run.earlierAdvice === 2) yield "three advised commands have failed";
    // A new secret does not undo the release that is at fault, but says how to.
    if (run.input !== undefined && isMixed(outcome.before) && /npx quorum (rollback|scale)/.test(run.text)) return;
    if (!needsDamaged(outcome)) yield `${run.line} exits with ${run.code}`;
    // No command repairs an app's data, but a rollback still restores all objects.
    else if (run.line.startsWith("rollback")) yield* otherObjects(outcome, wish, exceptionsIn(run.text));
  },

  *"a deployment never undoes a rollback that has happened since it began"({ before, after, run }) {
    // One that has found nothing to change is no news to the deployment.
    const wasRolledBack = before.last?.line.startsWith("rollback") === true && /is deployed$/m.test(before.last.text);
    if (run?.isOvertaken === true && run.line === "up" && wasRolledBack && before.transcript.at(-1)?.text !== "")
      yield* differences(before.objects, after.objects).map(describeDifference);
  },

  *"a workload that was down before never reverts one that works"({ before, after, run, wish, settings }) {
    const down = damagedIn(before).filter((name) => !podsOf(before.objects, name).some(isReady));
    const isOnlyFault = down.length > 0 && unreadyIn(after.objects).every((name) => down.includes(name));
    const hasFault =
      Object.keys(wish?.settings ?? {}).some((key) => key.endsWith(".fault")) || after.secrets.includes(mistyped);
    // A migration waits for its database.
    const isNeeded = wish?.settings["migrate.v"] !== undefined && down.includes(wish.settings["web.calls"] ?? "");
    if (run?.line !== "up" || run.isInterrupted || !isOnlyFault || hasFault || isNeeded || isMixed(before)) return;
    if (/was rolled back/.test(run.text))
      yield `${down.join()} has undone the release, and web has v=${settings["web.v"]}`;
  },

  *"a command changes only what its name says"({ before, after, run }) {
    const [verb = "", name] = run?.line.split(" ") ?? [];
    const allowed = {
      secret: ({ path }: Difference) => /(secret-hash|restartedAt)$/.test(path),
      restart: ({ owner, path }: Difference) => owner === name && /annotations(\..*restartedAt)?$/.test(path),
      scale: ({ owner, path }: Difference) => owner === name && path === ".spec.replicas",
      job: ({ path }: Difference) => path === ".spec.suspend",
    }[verb];
    if (allowed !== undefined)
      yield* differences(before.objects, after.objects, true)
        .filter((each) => !allowed(each))
        .map(describeDifference);
  },

  *"containment lasts until it is undone, and is named"({ after: { contained, objects, status }, run }) {
    for (const [name, pods] of Object.entries(contained)) {
      const { replicas, suspend } = specOf(containedIn(objects, name));
      if (name === "nightly" ? suspend !== true : replicas !== pods) yield `${name} runs with ${replicas} pods`;
      const isNamed = (text = "") => new RegExp(`${name} is (stopped|scaled|suspended)`).test(text);
      if (!isNamed(status?.text)) yield `status does not name ${name}`;
      if (run?.line === "up" && run.code === 0 && !isNamed(run.text)) yield `up does not name ${name}`;
    }
  },

  *"status lists the edits by kubectl, and up names those that it reverts"({ before, after, run }) {
    const names = (text = "", name: string, field: string) =>
      new RegExp(`${name} has .*${field}.* from kubectl`).test(text);
    for (const workload of workloadsIn(before.objects)) {
      const { name } = workload.metadata;
      const now = find(after.objects, workload.kind, name);
      const changed = differences([workload], now ? [now] : [], true).map(({ path }) => path.split(".").at(-1));
      for (const field of editsOf(now))
        if (run === undefined && changed.includes(field) && !isMixed(before) && !names(after.status?.text, name, field))
          yield `status does not list ${field} of ${name}`;
      for (const field of editsOf(workload))
        if (run?.line === "up" && run.code === 0 && changed.includes(field) && !names(run.text, name, field))
          yield `up does not name ${field} of ${name}`;
    }
  },

  *"after an up, the migration has run on the data that the database has"({ before, after, run, wish, settings }) {
    const version = wish?.settings["migrate.v"];
    const isOfDatabase = settings["web.calls"] === "db";
    if (
      run?.line === "up" &&
      / is deployed|^nothing to change/m.test(run.text) &&
      isOfDatabase &&
      version &&
      !after.schema.includes(version)
    )
      yield `the schema has ${after.schema.join() || "no migration"}, not ${version}`;
    const hasRun = after.schema.length > before.schema.length;
    if (hasRun && run?.line.startsWith("up") === false) yield `${run.line} has run a migration`;
    if (
      hasRun &&
      run?.isInterrupted === false &&
      /failed; release/.test(run.text) &&
      !run.text.includes("stays applied")
    )
      yield "a failed release does not say that its migration stays applied";
    const wasMigrated =
      isOfDatabase &&
      before.schema.length > 0 &&
      !isMixed(before) &&
      before.releases.get(before.served)?.settings["migrate.v"];
    if (wasMigrated && after.schema.length === 0 && !/migrate +- .*(pending|suspended)/.test(after.status?.text ?? ""))
      yield "status does not say that the migration is pending";
  },

  *"no claim and no stored secret is lost"({ before, after, run }) {
    for (const { kind, metadata } of before.objects)
      if (
        run !== undefined &&
        kind === "PersistentVolumeClaim" &&
        find(after.objects, kind, metadata.name)?.metadata["uid"] !== metadata["uid"]
      )
        yield `claim ${metadata.name} is gone`;
    if (storedSecretIn(before.objects) !== undefined && storedSecretIn(after.objects) !== after.secrets.at(-1))
      yield `the store lacks the value "${after.secrets.at(-1)}"`;
  },
};

export const brokenRules = (outcome: Outcome): string[] =>
  Object.entries(rules).flatMap(([rule, check]) => [...check(outcome)].map((problem) => `${rule}: ${problem}`));

const exceptionsIn = (output: string): string => output.match(/^.*\b(stays?|keeps?|except)\b.*$/gm)?.join("\n") ?? "";
const mentions = (text: string, name: string): boolean => new RegExp(`\\b${name}(?![\\w-])`).test(text);

/** The services and jobs that may differ from a release that is deployed or serves, if the output names them in this text. */
function keptIn(named: string, release: Settings, now: Settings): string[] {
  const mayStay = (name: string) =>
    name === "db" ||
    name === "migrate" ||
    now[`${name}.rollback`] === "false" ||
    (now[`${name}.mount`] !== undefined && release[`${name}.v`] === undefined) ||
    // Pulumi's state has what a failed release has added, so that is only stopped.
    mentions(/objects of .* unused/.exec(named)?.[0] ?? "", name);
  const text = named.replaceAll(/\w+ does not work/g, "");
  return [...services, "migrate", "nightly"].filter((name) => mayStay(name) && mentions(text, name));
}

/** Claims, Secrets and one-off Jobs are not compared at all. */
function isException({ kind, owner, path }: Difference, kept: readonly string[], both: readonly Settings[]): boolean {
  // Secrets keep their values, and a restart is no release.
  if (/(secret-hash|restartedAt)$/.test(path) || kept.includes(owner)) return true;
  // What is kept still needs its connections.
  const isOf = (name: string) =>
    owner.includes("-old-") || both.some((settings) => areConnected(settings, name, owner));
  return kind === "NetworkPolicy" && kept.some(isOf);
}

function areConnected(settings: Settings, service: string, other: string): boolean {
  const caller = ["nightly", "migrate"].includes(other) ? "web" : other;
  return settings[`${service}.calls`] === other || settings[`${caller}.calls`] === service;
}

/** How the objects, the pods and the first page differ from those of a release. */
function* otherObjects({ after, settings }: Outcome, release: Release | undefined, named: string): Problems {
  if (release === undefined) return yield "there is no such release";
  const { objects, page, secrets } = after;
  const kept = keptIn(named, release.settings, settings);
  if (release.objects !== undefined) {
    const found = differences(release.objects, objects).filter(
      ({ owner, path }) => !(path.endsWith(".DEBUG") && named.includes(`${owner} has env[DEBUG] from kubectl`)),
    );
    yield* found.filter((each) => !isException(each, kept, [release.settings, settings])).map(describeDifference);
  } else
    for (const key of Object.keys({ ...release.settings, ...settings }))
      if (release.settings[key] !== settings[key] && !/^migrate|size$/.test(key))
        yield `${key} is ${settings[key]}, not ${release.settings[key]}`;
  // After an interruption, only the old pods have the secret's earlier value, so no rollback can restore it.
  const lacksSecret = secretOf(objects, "web") === mistyped && named.includes("web does not work");
  const excused = [...damagedIn(after), ...kept, ...(lacksSecret ? ["web"] : [])];
  for (const name of unreadyIn(objects)) if (!excused.includes(name)) yield `${name} is not ready`;
  if (excused.includes("web") || after.contained["web"] === 0) return;
  const { "web.v": version, "web.file": file = "", "web.fault": status = "200" } = settings;
  const pages = secrets.map((key) => `${status} v=${version} key=${key} file=${file}`);
  const answer = page === undefined ? "no answer" : `${page.status} ${page.text.trim()}`;
  if (!pages.includes(answer)) yield `visitors get "${answer}", not "${pages.join('" or "')}"`;
  if (!answer.includes(`key=${secretOf(objects, "web")} `) && !named.includes("value of its secret"))
    yield "a new pod of web would get another secret";
  const nightly = find(objects, "CronJob", "nightly");
  if (
    nightly !== undefined &&
    !kept.includes("nightly") &&
    (variablesOf(nightly)["V"] !== version || !secrets.includes(secretOf(objects, "nightly") ?? ""))
  )
    yield "nightly has another version or secret than web";
}

/** For a line such as "release 4 serves web and worker", which is only about ready pods. */
function* otherPods({ objects }: Model, release: Release | undefined, names: string): Problems {
  for (const {
    metadata: { name },
  } of workloadsIn(objects)) {
    const wanted = ["v", "fault"].map((key) => release?.settings[`${name}.${key}`]);
    const running = podsOf(objects, name).filter(isReady).map(variablesOf);
    if (names.includes(name) && !running.some(({ V, STATUS }) => isDeepStrictEqual([V, STATUS], wanted)))
      yield `no ready pod of ${name} is of that release`;
  }
}

/** The services that have a pod with damaged data, or that crash by a release or a secret which got through while they were down or stopped. */
const damagedIn = ({ objects, poisoned, releases, served, isStillDown }: Model): string[] =>
  unreadyIn(objects).filter(
    (name) =>
      podsOf(objects, name).some((pod) => poisoned.includes(dataOf(pod))) ||
      releases.get(served)?.settings[`${name}.fault`] === "crash" ||
      (name === "web" && isStillDown === true && secretOf(objects, "web") === mistyped),
  );

/** Whether a run starts pods that crash, or that answer with errors. Errors must fail it only if the site had none. */
function isBad({ before, after, run, wish, settings: now }: Outcome): "surely" | "perhaps" | false {
  const [verb, name] = run?.line.split(" ") ?? [];
  const secret = verb === "up" || verb === "secret" ? after.secrets.at(-1) : secretOf(before.objects, "web");
  if (verb === "restart")
    return (now[`${name}.fault`] === "crash" || (name === "web" && secret === mistyped)) && "surely";
  if (verb === "scale") return now[`${name}.fault`] === "crash" && run?.line.endsWith(" 0") !== true && "perhaps";
  if (verb === "job") return false;
  if (verb === "secret") return secret === mistyped ? "surely" : now["web.fault"] !== undefined && "perhaps";
  const { "migrate.fault": migration, ...settings } = wish?.settings ?? {};
  const crashing = services.filter((each) => settings[`${each}.fault`] === "crash" && after.contained[each] !== 0);
  // One that is down already, and that the run does not change, only gets a warning.
  const isNew = (each: string) => before.releases.get(before.served)?.settings[`${each}.fault`] !== "crash";
  if (crashing.some(isNew) || (verb === "up" && migration)) return "surely";
  if (crashing.length > 0) return "perhaps";
  if (secret === mistyped) return verb === "rollback" ? "perhaps" : "surely";
  // A 503 beside a health check that passes is deliberate.
  if (settings["web.fault"] === undefined || (settings["web.fault"] === "503" && !settings["web.probes"])) return false;
  const hadErrors =
    before.releases.get(before.served)?.settings["web.fault"] !== undefined || before.page === undefined;
  return hadErrors || verb === "rollback" ? "perhaps" : "surely";
}

/** The services that a wish, or the cluster, does not have as the release that last served has them. */
export function changedIn({ releases, served, objects }: Model, wish: Release): string[] {
  const release = releases.get(served);
  const live = differences(release?.objects ?? [], objects)
    .filter(({ kind, path }) => kind !== "NetworkPolicy" && !path.endsWith("restartedAt"))
    .map(({ owner }) => owner);
  const keys = Object.keys({ ...release?.settings, ...wish.settings }).filter(
    (key) => release?.settings[key] !== wish.settings[key],
  );
  return services.filter((name) => live.includes(name) || keys.some((key) => key.startsWith(`${name}.`)));
}

/** Whether the run, or an undeployed release before it, changes a service with damaged data, or runs a migration that calls one. */
function needsDamaged({ before, after, run, wish }: Outcome): boolean {
  const withClaims = services.filter((name) => before.poisoned.some((data) => String(data).split("-").includes(name)));
  const damaged = [...damagedIn(before), ...damagedIn(after), ...withClaims];
  if (wish === undefined)
    return damaged.some((name) => run?.line === `restart ${name}` || run?.line.startsWith(`scale ${name}`));
  if (run?.input !== undefined) return damaged.includes("web");
  const isRepeated = before.isStillDown && differences(before.objects, after.objects).length === 0;
  const needed = [
    ...(isRepeated === true ? services : changedIn(before, wish)),
    ...before.unfinished,
    ...services.filter((name) => editsOf(find(before.objects, "Deployment", name)).length > 0),
    after.secrets.length > 1 && "web",
    wish.settings["migrate.v"] && wish.settings["web.calls"],
  ];
  return damaged.some((name) => needed.includes(name));
}

const isBehind = ({ before, run, wish }: Outcome): boolean =>
  run?.line === "up" && (wish?.commit ?? 0) < (before.releases.get(before.deployed)?.commit ?? 0);

/** Whether a `secret set` says that the one which has overtaken it has replaced its value. */
export const isSuperseded = ({ before, run }: Outcome): boolean =>
  run?.isOvertaken === true && before.last?.input !== undefined && run.text.includes("was stored again");

/** Whether the app differs from the release that last served. */
export const isMixed = ({ releases, served, objects }: Model): boolean =>
  differences(releases.get(served)?.objects ?? [], objects).some((each) => !isException(each, [], []));

/**
 * Whether a run has changed nothing, as it has no release to restore, its clone is behind, or
 * it would give up a claim, or give one an impossible size, or another run has changed what it means.
 */
function isRightlyRefused(outcome: Outcome): boolean {
  const { before, after, run, wish, settings } = outcome;
  if (differences(before.objects, after.objects).length > 0) return false;
  const previous = before.last?.line ?? "";
  if (isSuperseded(outcome)) return !run?.text.includes("the new value is saved");
  if (run?.isOvertaken === true && run.text.includes("since this run began"))
    return run.line === "rollback" || previous.startsWith("rollback");
  // It was refused before its Lease, for the stack as it was then.
  if (
    run?.isOvertaken === true &&
    !run.text.includes("planned again") &&
    /no deployed release before|has the same images|has no release|was not deployed/.test(run.text)
  )
    return true;
  if (run?.line === "rollback")
    return !before.releases.has(before.deployed + 1) && /no deployed release before|has the same images/.test(run.text);
  if (run?.line.startsWith("rollback") === true) return wish?.objects === undefined;
  if (run?.line.startsWith("scale") === true) return settings[`${run.line.split(" ")[1]}.mount`] !== undefined;
  const givesUpData = Object.keys(settings).some((key) => /mount|size/.test(key) && wish?.settings[key] === undefined);
  return (
    run?.line.startsWith("up") === true &&
    (isBehind(outcome) || givesUpData || /cannot shrink|not allow volume expansion/.test(run.text))
  );
}
