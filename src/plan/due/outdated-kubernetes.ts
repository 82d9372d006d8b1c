const minorOf = (version: string): number => Number(version.split(".")[1]);
const compare = (a: string, b: string): number => a.localeCompare(b, "en", { numeric: true });

/** The support of 1.34 ends with October 2026, and a minor version follows every four months. So this also works in an old quorum. */
const endOfSupport = (minor: number): number => Date.UTC(2026, 10 + 4 * (minor - 34));

/**
 * A line if the oldest of these versions is older than the one that quorum ships, or gets no more fixes.
 *
 * @param versions such as 1.37.2
 * @param now milliseconds since the epoch
 */
export function outdatedKubernetes(versions: readonly string[], shipped: string, stack: string, now: number): string[] {
  const [oldest] = versions.toSorted(compare);
  if (oldest === undefined) return [];
  const minor = minorOf(oldest);
  const hasEnded = now >= endOfSupport(minor);
  if (!hasEnded && compare(oldest, shipped) >= 0) return [];
  const state = `Kubernetes ${oldest} ${hasEnded ? "is past its 14 months of security fixes" : `is older than quorum's ${shipped}`}`;
  const command = (version: string): string => `npx quorum control-plane upgrade ${version} --stack ${stack}`;
  const next = `${command(`1.${minor + 1}.N`)}, where N is the latest patch`;
  if (hasEnded && minor >= minorOf(shipped)) return [`${state}; install a newer quorum, and run ${next}`];
  // An upgrade cannot skip a minor version.
  return [`${state}; run ${minorOf(shipped) > minor + 1 ? next : command(shipped)}`];
}
