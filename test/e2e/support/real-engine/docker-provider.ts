import { createHash } from "node:crypto";
import { lstatSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Provider } from "@pulumi/pulumi/provider/provider.js";
import server from "@pulumi/pulumi/provider/server.js";
import { ignoreRules } from "../../../../components/image/ignore-rules.ts";
import { run, tryRun } from "../../../../src/system/run.ts";
import { decode } from "../../../../src/engine/runtime/wire-format.ts";

/**
 * Stands in for Pulumi's Docker provider, which cannot be built from a Go module: it builds and pushes a `docker.Image` with the Docker CLI.
 * As the real one does, it adds a hash of the context to the inputs, and builds again if any input but the credentials has changed.
 * The SDK's server declares no support for previews, so the engine builds nothing in them.
 */
interface Image {
  readonly imageName: string;
  readonly skipPush?: boolean;
  readonly build: {
    readonly context: string;
    readonly dockerfile: string;
    readonly platform: string;
    readonly args: Readonly<Record<string, string>>;
    readonly target?: string;
    readonly network?: string;
  };
}

type Properties = Record<string, unknown>;

function imageOf(properties: Properties): Image {
  const { imageName, skipPush = false, build } = decode(properties, [], []) as Image;
  return { imageName, skipPush, build };
}

/**
 * The real provider needs a daemon for every operation, and ignores Docker's contexts. Without DOCKER_HOST, it tries three default sockets,
 * which this one takes as absent.
 */
async function connect(): Promise<void> {
  if (!process.env["DOCKER_HOST"] || (await tryRun("docker", ["version"])).code !== 0)
    throw new Error("failed to connect to any docker daemon");
}

/** The real hash has all permission bits of each file, and the resolved target of each link, which must exist. */
function withContextDigest(inputs: Properties): Properties {
  const { context, dockerfile } = imageOf(inputs).build;
  const rules = ignoreRules(resolve(context), resolve(dockerfile));
  const hash = createHash("sha256").update(readFileSync(dockerfile));
  const add = (directory: string): void => {
    for (const name of readdirSync(join(context, directory)).sort()) {
      const [path, full] = [join(directory, name), join(context, directory, name)];
      const stat = lstatSync(full);
      if (stat.isDirectory() && !rules.prunes(path)) add(path);
      if (stat.isDirectory() || rules.ignores(path)) continue;
      hash.update(`${path}\0${stat.mode}\0`);
      if (stat.isSymbolicLink()) hash.update(realpathSync(full).replace(process.cwd(), ""));
      if (stat.isFile()) hash.update(readFileSync(full));
    }
  };
  add("");
  return { ...inputs, build: { ...(inputs["build"] as Properties), contextDigest: hash.digest("hex") } };
}

async function buildAndPush(inputs: Properties): Promise<Properties> {
  const { imageName, skipPush, build } = imageOf(inputs);
  const { context, dockerfile, platform, args, target, network } = build;
  const flags = [
    ...Object.entries({ tag: imageName, file: dockerfile, platform, target, network }),
    ...Object.entries(args).map(([name, value]) => ["build-arg", `${name}=${value}`]),
  ].flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}=${value}`]));
  const id = (await run("docker", ["build", "--quiet", ...flags, context])).trim();
  if (skipPush) return { ...inputs, repoDigest: id };
  const digest = /digest: (sha256:\w+)/.exec(await run("docker", ["push", imageName]))?.[1];
  if (digest === undefined) throw new Error(`docker push ${imageName} printed no digest`);
  return { ...inputs, repoDigest: `${imageName.replace(/:[^:/]+$/, "")}@${digest}` };
}

const provider: Provider = {
  version: "5.2.0",
  check: (_urn, _olds, news: Properties) => connect().then(() => ({ inputs: withContextDigest(news) })),
  read: (id, _urn, props: Properties) => connect().then(() => ({ id, props })),
  delete: connect,
  diff: (_id, _urn, olds: Properties, news: Properties) =>
    Promise.resolve({ changes: !isDeepStrictEqual(imageOf(olds), imageOf(news)) }),
  create: async (urn, inputs: Properties) => ({ id: urn, outs: await buildAndPush(inputs) }),
  update: async (_id, _urn, _olds, news: Properties) => ({ outs: await buildAndPush(news) }),
};

await server.main(provider, process.argv.slice(2));
