export { databaseServer, type DatabaseServer, isInDirectory, mountHolding } from "./database-server.ts";
export { type Database, type DatabaseEngine, databaseOf } from "./databases.ts";
export { argUse } from "./build-args.ts";
export { entrypointWithoutArguments, droppedEntrypoint } from "./entrypoint.ts";
export * from "./cluster-registry.ts";
export * from "./image-names.ts";
export {
  builtReference,
  type CatalogImage,
  catalogRelease,
  contentName,
  controlPlaneImages,
  hasContentTag,
  type ImageCatalog,
  imageName,
  imageReference,
  mirrorRepository,
  ownRepository,
} from "./images.ts";
export * from "./known-images.ts";
export { fullName, type ImageName, parseImage, zeroDigest } from "./parse-image.ts";
export { postgresData, postgresHome, postgresRequirements } from "./postgres-data.ts";
export { startsWithHost, hasDigest, isTrusted, repositoryOf, trustedReferences } from "./trusted-images.ts";
export { listeningPorts } from "./listening-ports.ts";
export { isPublicVariable, usableArguments } from "./public-variables.ts";
