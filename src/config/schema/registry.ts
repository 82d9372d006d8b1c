import { z } from "zod";
import { annotations } from "./containers.ts";
import { volumeSize } from "./quantities.ts";
import { dnsName, hostname, integer, localName, mapping, text, variantError } from "./shapes.ts";
import { secretText } from "./remote-stores.ts";

const shared = {
  hostname: hostname("registry.example.com").describe("Hostname of the registry, for users and nodes."),
  port: integer(1, 65535, 443).default(443).describe("Port of the registry."),
  annotations: annotations
    .optional()
    .describe("Annotations of its Service, which configure the load balancer of many clouds."),
  storageGiB: volumeSize(1, 65_536, 100).default(100).describe("Size of the volume in GiB."),
  tls: mapping({
    secretName: text("the name of a Secret", "registry-tls", dnsName, 253)
      .default("registry-tls")
      .describe("Secret with the certificate."),
    issuer: text("the name of a ClusterIssuer", "letsencrypt", dnsName, 253)
      .optional()
      .describe("ClusterIssuer of cert-manager that issues the certificate. Without it, the Secret must exist."),
  })
    .prefault({})
    .describe("Certificate of the registry."),
};

/** A registry in the cluster. External registries are configured in quorum:images. */
export const registrySchema = z.discriminatedUnion(
  "kind",
  [
    mapping({
      kind: z.literal("distribution").describe("The CNCF distribution registry."),
      ...shared,
      htpasswd: text(
        "lines of an htpasswd file with bcrypt hashes",
        "robot:$2y$05$…",
        /^([^:\s]+:\$2[aby]\$|unset:)/,
        65_536,
      ).describe("Lines of an htpasswd file with bcrypt hashes, as `htpasswd -nbB` prints them."),
      garbageCollection: text("five cron fields", "23 3 * * 0")
        .default("23 3 * * 0")
        .describe("Schedule of the garbage collection, for which the registry restarts."),
    }),
    mapping({
      kind: z.literal("harbor").describe("Harbor, with its UI, projects and scans."),
      ...shared,
      internalSecret: secretText.describe(
        "Secret from which those between Harbor's components are derived. Changing it changes all of them.",
      ),
      chart: text("a directory, an archive or a chart repository", "vendor/harbor-1.18.0.tgz", localName)
        .optional()
        .describe(
          "Directory or archive of Harbor's chart, if its repository is unreachable. Default: https://helm.goharbor.io.",
        ),
    }),
  ],
  variantError("kind", ["distribution", "harbor"]),
);
