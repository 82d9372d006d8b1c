import { claimName, list, oneProblem, type Problem, problemAt, suggestion } from "../../util/index.ts";
import { hasOutsideService, slugOf, versionedName, workloadNames } from "../../services/index.ts";
import { isMeshed } from "../../catalog/index.ts";
import { givenWeights, totalWeight } from "./shares.ts";
import type { CheckedTraffic, TrafficContext } from "./traffic-checks.ts";
import type { CanarySettings } from "./traffic-settings.ts";

/** Contradictions in a service's versions. */
export function versionProblems(key: string, service: CheckedTraffic): Problem[] {
  const { versions, kind, volumes, canary } = service;
  if (versions === undefined) return [];
  const at = `${key}.versions`;
  const names = Object.keys(versions);
  if (names.length === 0)
    return [
      problemAt(at, { value: "empty", rule: "a service needs at least one version", fix: "add one, or remove it" }),
    ];
  const problems: Problem[] = [];
  if (kind !== "Deployment") {
    problems.push(
      problemAt(at, {
        value: "set",
        rule: `a ${kind} can only have one version`,
        fix: "use a Deployment, or a separate service for each version",
      }),
    );
  } else if (Object.keys(volumes).length > 0) {
    problems.push(
      problemAt(at, {
        value: "set",
        rule: "the service has volumes, which only one pod at a time can use",
        fix: "remove one of them",
      }),
    );
  }
  if (service.env["VERSION"] !== undefined) {
    problems.push(
      problemAt(`${key}.env.VERSION`, { value: "set", rule: "it is set to the version of each pod", fix: "remove it" }),
    );
  }
  return [...problems, ...totalProblems(at, versions, canary), ...workloadVersionProblems(at, versions)];
}

function totalProblems(
  at: string,
  versions: NonNullable<CheckedTraffic["versions"]>,
  canary: CanarySettings | undefined,
): Problem[] {
  const given = givenWeights(versions);
  // The canary's step determines its share; the weights distribute the rest.
  const counted = canary === undefined ? given : given.filter(({ version }) => version !== canary.to);
  const total = counted.reduce((sum, { percent }) => sum + percent, 0);
  if (counted.length === 0 || total === totalWeight) return [];
  const shown = counted.map(({ version, percent }) => `${version} ${percent}`).join(", ");
  const of = canary === undefined ? "weights" : `weights of the versions except ${canary.to}`;
  return oneProblem(at, {
    rule: `has ${of} with a sum of ${total} (${shown}), but it must be ${totalWeight}`,
    fix: "change one of them",
  });
}

type Versions = NonNullable<CheckedTraffic["versions"]>;

function workloadVersionProblems(at: string, versions: Versions): Problem[] {
  return Object.entries(versions).flatMap(([version, { env = {}, replicas, autoscale }]) => [
    ...(["VERSION", "PORT", "ROLE"] as const).flatMap((variable) =>
      env[variable] === undefined
        ? []
        : oneProblem(`${at}.${version}.env.${variable}`, {
            value: "set",
            rule: "another key sets it",
            fix: "remove it",
          }),
    ),
    ...(replicas !== undefined && autoscale !== undefined
      ? oneProblem(`${at}.${version}.replicas`, {
          value: replicas,
          rule: "autoscale sets the number of pods",
          fix: "remove one of them",
        })
      : []),
  ]);
}

/** Contradictions in a service's canary. */
export function canaryProblems(
  key: string,
  { versions = {}, canary }: CheckedTraffic,
  { prometheus, mesh }: TrafficContext,
): Problem[] {
  if (canary === undefined) return [];
  const at = `${key}.canary`;
  const names = Object.keys(versions);
  const problems: Problem[] = [];
  if (names.length < 2) {
    problems.push(
      problemAt(at, {
        value: "set",
        rule: names.length === 0 ? "the service has no versions" : `${names.join("")} is its only version`,
        fix: "add the old and the new one to versions",
      }),
    );
  } else if (!names.includes(canary.to)) {
    problems.push(unknownVersion(`${at}.to`, canary.to, names));
  }
  const weight = versions[canary.to]?.weight;
  if (weight !== undefined && names.length > 1) {
    problems.push(
      problemAt(`${key}.versions.${canary.to}.weight`, {
        value: weight,
        rule: `the step of the canary sets the weight of ${canary.to}`,
        fix: "remove it",
      }),
    );
  }
  const { steps, at: step } = canary;
  if (step > steps.length) {
    problems.push(
      problemAt(`${at}.at`, {
        value: step,
        rule: `there are ${steps.length} steps`,
        fix: `set it to at most ${steps.length}, or 0 for none`,
      }),
    );
  }
  const notMore = steps.findIndex((percent, index) => index > 0 && percent <= (steps[index - 1] ?? 0));
  if (notMore > 0) {
    problems.push(
      problemAt(`${at}.steps.${notMore}`, {
        value: steps[notMore] ?? 0,
        rule: `the previous step is ${steps[notMore - 1] ?? 0}, and steps must increase`,
        fix: "order them",
      }),
    );
  }
  if (canary.judged && !prometheus && isMeshed(mesh)) {
    problems.push(
      problemAt(`${at}.judged`, {
        value: "true",
        rule: "there are no metrics, as quorum:monitoring.prometheus.enabled is false",
        fix: "set that to true, or this to false to skip the comparison",
      }),
    );
  }
  return problems;
}

export function unknownVersion(key: string, version: string, versions: readonly string[]): Problem {
  const fix = suggestion(version, versions, "use one of them, or add it to versions");
  const known = versions.length === 0 ? "the service has no versions" : `the service has ${list(versions)}`;
  return problemAt(key, { value: `"${version}"`, rule: known, fix });
}

/** Objects with the same kind and name would collide. */
export function versionNameProblems(services: Readonly<Record<string, CheckedTraffic>>): Problem[] {
  const owners = new Map(
    Object.entries(services).flatMap(([name, service]) =>
      [name, ...(hasOutsideService(service) ? [workloadNames(name).outside] : [])].map((created) => [
        created,
        `quorum:services.${name}`,
      ]),
    ),
  );
  return Object.entries(services).flatMap(([name, { versions = {} }]) =>
    Object.keys(versions).flatMap((version): Problem[] => {
      const key = `quorum:services.${name}.versions.${version}`;
      const workloadName = versionedName(name, version);
      const owner = claimName(owners, workloadName, key);
      if (owner === undefined) return [];
      return oneProblem(key, {
        rule: `is a name that is not allowed: its objects would have the name ${workloadName} (${slugOf(version)} for the version), like those of ${owner}`,
        fix: "rename one of them",
      });
    }),
  );
}
