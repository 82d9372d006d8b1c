import { existsSync } from "node:fs";
import { ownRepository } from "../../plan/images/index.ts";
import { join, resolve } from "node:path";
import { count, parseJson } from "../../plan/util/index.ts";
import type { Config } from "../../config/parse.ts";
import { packageRoot, projectRoot } from "../../system/paths.ts";
import { isShippedPage } from "../../program/dashboards-page.ts";
import { parseReference } from "../../oci/reference.ts";
import { type Descriptor, Repository } from "../../oci/repository.ts";
import type { Log } from "../../system/output.ts";
import { attach } from "./attach.ts";
import { createSbom, sbomType } from "./sbom.ts";
import type { Sbom } from "./npm-sbom.ts";
import { signatureProblem, signImage } from "./signature.ts";

/** A first-party image, as a stack runs it. */
export interface StackImage {
  /** Key under quorum:images.builds. */
  readonly key: string;
  /** Name without tag and digest. */
  readonly name: string;
  /** Digest that the stack runs, or the tag that its build moves. */
  readonly reference: string;
  /** The build context directory. */
  readonly context: string;
  readonly repository: Repository;
}

/** Images that a stack builds or pins by digest. */
export function stackImages({ images }: Pick<Config, "images">, stack: string): StackImage[] {
  return Object.entries(images.builds).map(([key, { digest, context, credentials }]) => {
    const name = `${ownRepository(images.registry)}/${key}`;
    const { registry, repository } = parseReference(name);
    // Without a password, the credentials of `docker login` are used, as in a workflow.
    const known = credentials?.password.startsWith("unset:") === true ? undefined : credentials;
    const at = new Repository(registry, repository, known);
    return {
      key,
      name,
      reference: digest ?? stack,
      context: resolve(isShippedPage({ context }) ? packageRoot : projectRoot, context),
      repository: at,
    };
  });
}

/** Whether quorum generates an image's SBOM: images that are not built from npm packages have their own tools for that. */
const hasSbom = ({ context }: Pick<StackImage, "context">) => existsSync(join(context, "package-lock.json"));

/** `name@sha256:…: SBOM of 3 components attached, signed`. */
export function attachedLine(name: string, { digest, components, signature }: Attached): string {
  const sbom = components === undefined ? "no SBOM" : `SBOM of ${count(components, "component")} attached`;
  return `${name}@${digest}: ${sbom}, ${signature}`;
}

/** What was attached to an image. */
export interface Attached {
  readonly digest: string;
  /** Number of components in the SBOM; undefined if it has none. */
  readonly components: number | undefined;
  readonly signature: "signed" | "was signed" | "no key";
}

/** Generates and attaches an image's SBOM, and signs the image if there is a key. */
export async function attachTo(image: StackImage, privateKey: string | undefined): Promise<Attached> {
  const { repository, name, context } = image;
  const subject = await find(image);
  const sbom = hasSbom(image) ? await createSbom({ repository, name, subject }, context) : undefined;
  if (sbom !== undefined)
    await attach(repository, subject, sbomType, Buffer.from(JSON.stringify(sbom)), {
      "org.opencontainers.image.title": `${image.key}.cdx.json`,
    });
  const signature = privateKey === undefined ? "no key" : await signImage(repository, name, subject.digest, privateKey);
  return { digest: subject.digest, components: sbom?.components.length, signature };
}

/** Whether an image already has an SBOM and, if there is a key, a signature by it. */
export async function isDocumented(image: StackImage, privateKey: string | undefined): Promise<boolean> {
  const { repository, name, reference } = image;
  if (hasSbom(image) && (await findSbom(repository, reference)) === undefined) return false;
  // Node accepts a private key in place of the public key, which it contains.
  return privateKey === undefined || (await signatureProblem(repository, name, reference, privateKey)) === undefined;
}

/** The descriptor of an image's latest SBOM; undefined if it has none. */
async function findSbom(repository: Repository, digest: string): Promise<Descriptor | undefined> {
  return (await repository.referrers(digest)).findLast(({ artifactType }) => artifactType === sbomType);
}

/** The SBOM that is attached to an image; undefined without one. */
export async function readSbom(repository: Repository, digest: string): Promise<Sbom | undefined> {
  const found = await findSbom(repository, digest);
  const layer = found && (await repository.manifest(found.digest))?.manifest.layers?.[0];
  return layer && (parseJson((await repository.blob(layer.digest)).toString("utf8"), "the SBOM") as Sbom);
}

/** Problems of a stack's images: each needs an SBOM, and a signature if a key is configured. */
export async function imageProblems(config: Config, stack: string, log: Log): Promise<string[]> {
  const publicKey = config.security.signatures?.publicKey;
  const problems: string[] = [];
  for (const image of stackImages(config, stack)) {
    const { digest } = await find(image);
    const key = `quorum:images.builds.${image.key}`;
    const sbom = hasSbom(image) ? await readSbom(image.repository, digest) : undefined;
    if (sbom === undefined && hasSbom(image))
      problems.push(`${key} is ${digest}, which has no SBOM; attach one with: npx quorum supply-chain attach`);
    else if (sbom !== undefined) log(`${image.name}@${digest}: SBOM of ${count(sbom.components.length, "component")}`);
    else log(`${image.name}@${digest}: SBOM not checked, as its build context has no package-lock.json`);
    if (publicKey === undefined) {
      log(`${image.name}@${digest}: signature not checked, as quorum:security.signatures is not set`);
      continue;
    }
    const wrong = await signatureProblem(image.repository, image.name, digest, publicKey);
    if (wrong !== undefined)
      problems.push(`${key} is ${digest}, which ${wrong}; sign it with: npx quorum supply-chain attach --key FILE`);
    else log(`${image.name}@${digest}: signature verified`);
  }
  return problems;
}

/**
 * Verifies before `up` that images built elsewhere are signed, if a key is configured. Images that `up` builds are signed after the build.
 *
 * @throws with every unsigned image
 */
export async function refuseUnsigned(config: Config, stack: string, log: Log): Promise<void> {
  const publicKey = config.security.signatures?.publicKey;
  if (publicKey === undefined) return;
  const problems: string[] = [];
  for (const { key, name, reference, repository } of stackImages(config, stack)) {
    if (!reference.startsWith("sha256:")) continue;
    const wrong = await signatureProblem(repository, name, reference, publicKey);
    if (wrong === undefined) log(`${name}@${reference}: signature verified`);
    else problems.push(`  quorum:images.builds.${key}.digest is ${reference}, which ${wrong}`);
  }
  if (problems.length === 0) return;
  throw new Error(
    `images are not signed with the key in quorum:security.signatures, so nothing was changed; sign them with npx quorum supply-chain attach --key FILE, or set digests of signed images:\n${problems.join("\n")}`,
  );
}

async function find({ key, name, reference, repository }: StackImage): Promise<Descriptor> {
  const found = await repository.manifest(reference);
  if (found !== undefined) return found.descriptor;
  throw new Error(
    `quorum:images.builds.${key} is ${name} at ${reference}, which the registry does not have; push it, for example by npx quorum up`,
  );
}
