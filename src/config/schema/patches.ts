import { fields, named, text } from "./shapes.ts";

const objectName = text(
  "a kind and a name, as in policy violations",
  "ServiceAccount apps/api",
  /^[A-Za-z*]+ ([a-z0-9*.-]+\/)?[^\s/]+$/,
  400,
);

export const patchesSchema = named(objectName, fields, "patches, by object").default({});
