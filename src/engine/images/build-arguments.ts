import { readFileSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import { pathFrom } from "../../system/files.ts";
import { ignoreRules } from "../../../components/image/ignore-rules.ts";
import { fromHome } from "../../config/home-path.ts";
import { attempt } from "../../plan/util/index.ts";
import { contextsOf, type ImageJob, isRebuilding } from "./image-job.ts";

/** The options of `docker build` that describe the build, and its context. */
export function buildArguments(job: ImageJob, root: string, defaultNetwork: string | undefined): string[] {
  const { inputs, build, buildKit } = job;
  const network = build["network"] ?? defaultNetwork;
  const list = (value: unknown) => (Array.isArray(value) ? value.map(String) : []);
  const each = (option: string, values: readonly string[] = []) => values.flatMap((value) => [option, value]);
  const cachedImages = list((build["cacheFrom"] as Record<string, unknown> | undefined)?.["images"]);
  const args = Object.entries(inputs.args).map(([key, value]) =>
    job.secretArgs.includes(key) ? key : `${key}=${value}`,
  );
  const secrets = Object.entries(buildKit.secrets ?? {}).map(([id, { environment, file = "" }]) =>
    environment === undefined ? `id=${id},${csvField(`src=${pathOf(root, file)}`)}` : `id=${id},env=${environment}`,
  );
  return [
    ...["--file", inputs.dockerfile],
    // A machine that still has the old base would otherwise undo the rebuild with the next change of a file.
    ...(inputs.rebuildId === undefined ? [] : ["--pull"]),
    ...(isRebuilding(job) ? ["--no-cache"] : []),
    ...each("--build-arg", args),
    ...(inputs.platform === undefined ? [] : ["--platform", inputs.platform]),
    ...(inputs.target === undefined ? [] : ["--target", inputs.target]),
    ...(typeof network === "string" ? ["--network", network] : []),
    ...each("--secret", secrets),
    ...each(
      "--ssh",
      buildKit.ssh?.map((item) => item.replace(/(?<==).*/, (path) => pathOf(root, path))),
    ),
    ...each(
      "--build-context",
      Object.entries(inputs.additionalContexts ?? {}).map((pair) => pair.join("=")),
    ),
    ...each("--cache-from", [...cachedImages, ...(buildKit.cacheFrom ?? [])]),
    ...each("--cache-to", buildKit.cacheTo),
    ...each("--add-host", list(build["addHosts"])),
    inputs.context,
  ];
}

const pathOf = (root: string, path: string) => resolve(root, fromHome(path));
const csvField = (text: string) => (/[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);

/**
 * The values to mask in a build's output. The builder shows a file's lines one by one, and a program may show only the value of a setting.
 *
 * @throws if a secret is missing, or if `COPY` could put its file into a layer
 */
export function buildSecrets({ buildKit, inputs, secretArgs, name }: ImageJob, root: string): string[] {
  const key = `quorum:images.builds.${name.replace(/-image$/, "")}`;
  const read = (at: string, file: string): string => {
    const path = pathOf(root, file);
    for (const { context, dockerfile } of contextsOf(inputs)) {
      const sent = pathFrom(context, path);
      if (!sent.startsWith("../") && !isAbsolute(sent) && !ignoreRules(context, dockerfile).ignores(sent))
        throw new Error(
          `${at} is "${file}", but that file is in the build context, and could end up in the image; add the line ${sent} to the .dockerignore of ${context}`,
        );
    }
    const text = attempt(() => readFileSync(path, "utf8"));
    if (text === undefined) throw new Error(`${at} is "${file}", but that file cannot be read; create it`);
    return text;
  };
  const values = Object.entries(buildKit.secrets ?? {}).map(([id, { environment, file = "" }]) => {
    if (environment === undefined) return read(`${key}.secrets.${id}.file`, file);
    const value = process.env[environment];
    if (value !== undefined) return value;
    throw new Error(
      `${key}.secrets.${id}.environment is "${environment}", but this variable is not set; export it in the shell that runs up`,
    );
  });
  const parts = (value: string) => value.split(/[\s="']+/).filter((word) => word.length >= 8);
  return [...values, ...secretArgs.map((each) => inputs.args[each] ?? "")].flatMap((value) => [
    value.trim(),
    ...parts(value),
  ]);
}
