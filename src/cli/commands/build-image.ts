import { imageVariable } from "../../../components/image/context-hash.ts";
import { buildAsNamed } from "../../engine/images/docker-build.ts";
import { ImageProvider } from "../../engine/images/image.ts";
import { readJob, withoutTag } from "../../engine/images/image-job.ts";
import { imageInputs } from "../../engine/runtime/registration.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { dockerForBuilds } from "../../local/tools.ts";
import { readOptions } from "../options/options.ts";
import { printLine } from "../../system/output.ts";
import { contextVariable } from "../../local/docker-context.ts";

/** `npx quorum build-image`: builds an image for the Pulumi CLI, which takes the standard output as its reference. */
export async function buildImage(argv: string[]): Promise<number> {
  readOptions("build-image", argv);
  const text = process.env[imageVariable];
  if (text === undefined)
    throw new Error(`${imageVariable} is not set, as only Pulumi runs this command; use: npx quorum up`);
  // With DOCKER_HOST, buildx would ignore the builder that the user has selected for the context.
  if (process.env[contextVariable] !== undefined) delete process.env["DOCKER_HOST"];
  const { inputs, secretPaths } = imageInputs(text);
  const name = `${withoutTag(String(inputs["imageName"])).split("/").at(-1) ?? ""}-image`;
  const image = { name, inputs, secretPaths };
  const settings = { workspace, log: (line: string) => console.error(line), docker: dockerForBuilds };
  if (inputs["skipPush"] === true) {
    const job = readJob(image, workspace);
    await buildAsNamed(job, settings);
    printLine(job.imageName);
  } else
    printLine(String((await new ImageProvider({ ...settings, preview: false }).make(image)).outputs["repoDigest"]));
  return 0;
}
