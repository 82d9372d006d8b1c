import { type Descriptor, fallbackTag, manifestType, type Repository } from "../../oci/repository.ts";

/** The empty JSON object, which OCI requires for a manifest without a configuration. */
const emptyBlob = Buffer.from("{}");

/** Attaches a document to an image, as a separate manifest whose subject is the image. Attaching the same document again has no effect. */
export async function attach(
  to: Repository,
  subject: Descriptor,
  artifactType: string,
  document: Uint8Array,
  annotations: Readonly<Record<string, string>> = {},
): Promise<Descriptor> {
  const empty = "application/vnd.oci.empty.v1+json";
  const config = await to.putBlob(empty, emptyBlob);
  const layer = await to.putBlob(artifactType, document);
  const manifest = {
    schemaVersion: 2,
    mediaType: manifestType,
    artifactType,
    config,
    layers: [layer],
    subject: { mediaType: subject.mediaType, digest: subject.digest, size: subject.size },
    annotations,
  } as const;
  const attached = await to.putManifest(manifest);
  if (await to.hasReferrersApi(subject.digest)) return attached;
  const others = (await to.referrers(subject.digest)).filter(({ digest }) => digest !== attached.digest);
  await to.putManifest(
    {
      schemaVersion: 2,
      mediaType: "application/vnd.oci.image.index.v1+json",
      manifests: [...others, { ...attached, artifactType, annotations }],
    },
    fallbackTag(subject.digest),
  );
  return attached;
}
