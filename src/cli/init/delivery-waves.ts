import type { Config } from "../../config/parse.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { runsClusterRegistry } from "../../plan/images/index.ts";
import { attempt, list, withoutKeys } from "../../plan/util/index.ts";
import { buildSettings, refuseOtherBuilds } from "../../operations/releases/build-settings.ts";

export interface DeliveredStack {
  readonly name: string;
  /** Undefined if the stack file is invalid. */
  readonly images: Config["images"] | undefined;
  /** The cluster whose registry has its builds; undefined for a registry outside. */
  readonly cluster: string | undefined;
}

/** Stacks that one job of CI deploys, with the same images. */
export interface Wave {
  readonly name: string;
  readonly stacks: readonly string[];
  /** The earlier wave whose images it gets. Without one, it builds them. */
  readonly imagesFrom: string | undefined;
  readonly runner: string | undefined;
  /** Whether its builds are in the registry of its cluster. */
  readonly hasClusterRegistry: boolean;
}

type Build = Config["images"]["builds"][string];

const platformsOf = ({ platform, platforms = [platform] }: Build & { platforms?: string[] }): string[] => platforms;

function builtPlatforms({ images }: DeliveredStack): string[] {
  const built = Object.values(images?.builds ?? {}).filter(({ digest }) => digest === undefined);
  return [...new Set(built.flatMap(platformsOf))];
}

/** GitHub's runner for a stack that builds only for ARM; undefined for the workflows' default. */
export function runnerOf(stack: DeliveredStack): string | undefined {
  const platforms = builtPlatforms(stack);
  return platforms.length > 0 && platforms.every((name) => name.startsWith("linux/arm64"))
    ? "ubuntu-24.04-arm"
    : undefined;
}

/** Why a stack's builds may fail on its runner. */
export function buildWarnings(stack: DeliveredStack): string[] {
  const { name, images } = stack;
  if (images === undefined)
    return [
      `warning: stack ${name} is invalid, so its runner and images-from are guessed; correct what npx quorum render --stack ${name} reports, delete quorum-*.yml, and run init --github again`,
    ];
  const platforms = builtPlatforms(stack);
  if (runnerOf(stack) !== undefined || platforms.every((each) => each.startsWith("linux/amd64"))) return [];
  return [
    `warning: stack ${name} builds for ${list(platforms)}, which needs emulation; add docker/setup-qemu-action and docker/setup-buildx-action to the steps of the login action`,
  ];
}

/** Whether `deliver` accepts the images of one stack for another, and its nodes can run them. */
function canPromote(earlier: DeliveredStack, { name: stack, images, cluster }: DeliveredStack): boolean {
  const { name: from, images: built } = earlier;
  if (built === undefined || images === undefined) return true;
  // Two owners have two clusters, even with one name.
  if (earlier.cluster !== cluster || [built, images].every(runsClusterRegistry)) return false;
  const hasAll = Object.entries(withoutKeys(images.builds, pageImage)).every(([name, build]) => {
    const source = cluster !== undefined || built.registry === images.registry ? built.builds[name] : undefined;
    return source !== undefined && platformsOf(build).every((platform) => platformsOf(source).includes(platform));
  });
  return (
    attempt(() => {
      refuseOtherBuilds({ stack, own: buildSettings(images.builds), from, settings: buildSettings(built.builds) });
      return hasAll;
    }) ?? false
  );
}

/** One wave for each of a few stacks. Many, such as sites, follow the first in growing waves, as far as they share their images. */
export function planWaves(stacks: readonly DeliveredStack[]): Wave[] {
  const areFew = stacks.length <= 4;
  const waves: (Wave & { readonly first: DeliveredStack; readonly stacks: string[] })[] = [];
  for (const [index, stack] of stacks.entries()) {
    const source = waves.findLast(({ first }) => canPromote(first, stack));
    const startsWave = areFew || index === 1 || index === 4;
    if (!startsWave && source !== undefined && source === waves.at(-1)) source.stacks.push(stack.name);
    else {
      const name = areFew ? stack.name : `wave-${waves.length + 1}`;
      const [runner, hasClusterRegistry] = [runnerOf(stack), stack.cluster !== undefined];
      waves.push({ name, first: stack, stacks: [stack.name], imagesFrom: source?.name, runner, hasClusterRegistry });
    }
  }
  return waves;
}
