import { text } from "./shapes.ts";

/** Credentials and addresses of registries, and of stores for backups and logs. */
export const secretText = text("a secret", "one set with `npx quorum secret set`");
export const pemCertificate = text(
  "a certificate in PEM form",
  "-----BEGIN CERTIFICATE-----…",
  /^-----BEGIN CERTIFICATE-----/,
  65_536,
);
export const s3Endpoint = text(
  "the URL of an S3-compatible store",
  "https://s3.example.com",
  /^https?:\/\/[^\s/@]+$/,
  259,
);
