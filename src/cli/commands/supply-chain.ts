import { generateKeyPairSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import type { Config } from "../../config/parse.ts";
import { type Options, readWords } from "../options/options.ts";
import { attachedLine, attachTo, imageProblems, stackImages } from "../../operations/supply-chain/stack-images.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { promoteImages } from "../../operations/releases/promote.ts";
import { requireOutsideRegistry } from "../../plan/images/index.ts";
import { createRun } from "../create-run.ts";
import { signingKey } from "../../operations/supply-chain/signing-key.ts";
import { chooseCluster } from "../../operations/stack/choose-cluster.ts";
import { type ImageScan, scanImages } from "../../operations/scan/scan-images.ts";
import { imageReport, scanSummary } from "../app/scan-report.ts";
import { createReleasedRun } from "../running/released-run.ts";

/** `npx quorum supply-chain`: vulnerabilities, SBOMs and signatures of images. */
export async function supplyChain(argv: string[]): Promise<number> {
  const { subcommand, options } = readWords("supply-chain", argv);
  if (subcommand === "keygen") return keygen(options);
  if (subcommand === "scan") return scan(options);
  return subcommand === "attach" ? attach(options) : verify(options);
}

async function scan(options: Options): Promise<number> {
  const scans: ImageScan[] = [];
  for await (const each of scanImages(await chooseCluster(await createReleasedRun(options, printToStderr)))) {
    printLine(`${imageReport(each)}\n`);
    scans.push(each);
  }
  const { line, code } = scanSummary(scans, options.failOn);
  printLine(line);
  return code;
}

async function attach(options: Options): Promise<number> {
  const key = signingKey(options.key);
  for (const image of stackImages(await readConfig(options), options.stack))
    printLine(attachedLine(image.name, await attachTo(image, key)));
  return 0;
}

async function verify(options: Options): Promise<number> {
  const problems = await imageProblems(await readConfig(options), options.stack, printLine);
  for (const problem of problems) printLine(problem);
  return problems.length === 0 ? 0 : 1;
}

/** Generates a key pair for a pipeline: writes the private key to a file that only its owner can read, and prints the public key. */
function keygen({ key }: Options): Promise<number> {
  if (key === undefined) throw new Error("keygen needs --key FILE, the output file for the private key");
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  writeFileSync(key, privateKey.export({ type: "pkcs8", format: "pem" }), { mode: 0o600, flag: "wx" });
  printLine(`${key} contains the private key; do not commit it. quorum:security.signatures.publicKey:`);
  printLine(publicKey.export({ type: "spki", format: "pem" }).toString().trimEnd());
  return Promise.resolve(0);
}

/** The only secrets needed here are registry credentials, and `docker login` can provide those instead. */
async function readConfig(options: Options): Promise<Config> {
  const [run, from] = [createRun(options), options["images-from"]];
  const config = (from === undefined ? run : await promoteImages(run, from)).stack.config({ secrets: "available" });
  requireOutsideRegistry(config.images, "an SBOM or a signature");
  if (Object.keys(config.images.builds).length === 0)
    printLine(`stack ${options.stack} has no quorum:images.builds; third-party images are neither signed nor checked`);
  return config;
}
