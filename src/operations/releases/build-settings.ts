import { posix } from "node:path";
import { pageImage } from "../../plan/catalog/index.ts";
import { isMapping, listOf, mapOf, mapValues, present, problemAt, refuse, withoutKeys } from "../../plan/util/index.ts";
import { withoutSecrets } from "../records/release-secrets.ts";

/** The settings that make different images from the same code, by build and key, such as `args.API_URL`. A secret is null. */
export type BuildSettings = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** @param builds `quorum:images.builds` of a configuration or a release */
export function buildSettings(builds: object): BuildSettings {
  const redacted = withoutSecrets({ "quorum:images": { builds: withoutKeys(mapOf(builds), pageImage) } });
  const textOf = (value: unknown) => (isMapping(value) || String(value).startsWith("unset:") ? null : String(value));
  return mapValues(mapOf(mapOf(redacted["quorum:images"])["builds"]), (build) => {
    const { context, dockerfile, target, append, args } = mapOf(build);
    const file = typeof dockerfile === "string" ? posix.normalize(dockerfile) : undefined;
    return present({
      ...Object.fromEntries(Object.entries(mapOf(args)).map(([name, value]) => [`args.${name}`, textOf(value)])),
      target,
      dockerfile: file === posix.join(String(context), "Dockerfile") ? undefined : file,
      append: listOf(append).map(textOf).join("\n") || undefined,
    });
  });
}

interface Promotion {
  readonly stack: string;
  readonly own: BuildSettings;
  /** The stack or file that has the images. */
  readonly from: string;
  readonly settings: BuildSettings;
}

/** @throws InputError with each setting by which a stack would have built another image than the one that it gets */
export function refuseOtherBuilds({ stack, own, from, settings }: Promotion): void {
  const problems = Object.entries(own).flatMap(([name, ours]) => {
    const theirs = settings[name] ?? ours;
    return Object.keys({ ...ours, ...theirs }).flatMap((key) => {
      const [value, built] = [ours[key], theirs[key]];
      // Secrets cannot be compared, and usually only give the build access.
      if (value === built || value === null || built === null) return [];
      return problemAt(`quorum:images.builds.${name}.${key}`, {
        value: value === undefined ? null : JSON.stringify(value),
        rule: `the image of ${from} is built ${built === undefined ? "without it" : `with ${JSON.stringify(built)}`}`,
        fix: `use one value for both stacks and pass what differs in env, or let ${stack} build its own images: npx quorum up --stack ${stack}`,
      });
    });
  });
  refuse(`the promotion of images to stack ${stack}`, problems);
}
