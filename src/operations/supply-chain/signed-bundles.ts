import { type KeyObject, verify } from "node:crypto";
import { parseJson } from "../../plan/util/index.ts";
import type { Repository } from "../../oci/repository.ts";

/** Media type of the sigstore bundles that cosign 3 attaches to images: both signatures and attestations. */
const bundleType = /^application\/vnd\.dev\.sigstore\.bundle/;
/** Predicate type of a statement that is only a signature. */
const signatureStatement = "https://sigstore.dev/cosign/sign/v1";

interface Bundle {
  readonly dsseEnvelope?: {
    readonly payload: string;
    readonly payloadType: string;
    readonly signatures: readonly { readonly sig: string }[];
  };
}

interface Statement {
  readonly predicateType: string;
  readonly subject: readonly { readonly digest: Readonly<Record<string, string>> }[];
}

/**
 * Whether an image is signed in cosign 3's format: with a statement in an attached bundle.
 *
 * @returns `others` if only other keys have signed it
 */
export async function signedBundle(
  at: Repository,
  digest: string,
  key: KeyObject,
): Promise<"ours" | "others" | "none"> {
  let found: "others" | "none" = "none";
  for (const { digest: attached, artifactType } of await at.referrers(digest)) {
    if (artifactType !== undefined && !bundleType.test(artifactType)) continue;
    const layer = (await at.manifest(attached))?.manifest.layers?.find(({ mediaType }) => bundleType.test(mediaType));
    if (layer === undefined) continue;
    const { dsseEnvelope } = parseJson((await at.blob(layer.digest)).toString("utf8"), "the signature") as Bundle;
    if (dsseEnvelope === undefined) continue;
    const payload = Buffer.from(dsseEnvelope.payload, "base64");
    const { predicateType, subject } = parseJson(payload.toString("utf8"), "the signature") as Statement;
    if (predicateType !== signatureStatement) continue;
    found = "others";
    // A valid signature of another image that was copied here does not count.
    if (!subject.some(({ digest: { sha256 } }) => `sha256:${sha256}` === digest)) continue;
    const signed = signedText(dsseEnvelope.payloadType, payload);
    if (dsseEnvelope.signatures.some(({ sig }) => verify("sha256", signed, key, Buffer.from(sig, "base64"))))
      return "ours";
  }
  return found;
}

/** The signed bytes of an envelope. @see https://github.com/secure-systems-lab/dsse/blob/master/protocol.md */
function signedText(type: string, payload: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`DSSEv1 ${Buffer.byteLength(type)} ${type} ${payload.length} `), payload]);
}
