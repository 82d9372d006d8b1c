import { memory } from "./quantities.ts";
import { anyText, choice, dnsLabel, flag, integer, label, list, mapping, named, text } from "./shapes.ts";

const resource = text(
  "a kind as resource or resource.group, in lower case",
  "configmaps",
  /^[a-z]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/,
  253,
);

const issuer = mapping({
  url: text(
    "an https address without query and fragment",
    "https://login.example.com",
    /^https:\/\/[^\s/?#@]+[^\s?#]*$/,
  ).describe("URL of the identity provider, as in the `iss` claim of its tokens."),
  audiences: list(text("a client's name at the provider", "kubernetes"), "clients' names")
    .min(1, {
      error: "a list with at least one client's name; set it, for example to [kubernetes]",
    })
    .describe("Accepted audiences of the tokens: the client IDs at the provider."),
  usernameClaim: text("a claim", "sub", /^[^\s]+$/, 253)
    .default("sub")
    .describe("Claim with the user name."),
  usernamePrefix: anyText
    .max(253)
    .optional()
    .describe("Prefix of every user name. Default: the name of the issuer here and a colon."),
  groupsClaim: text("a claim", "groups", /^[^\s]+$/, 253)
    .optional()
    .describe("Claim with the groups. Default: no groups."),
  groupsPrefix: anyText.max(253).default("").describe("Prefix of every group name."),
  requiredClaims: named(text("a claim", "hd", /^[^\s]+$/, 253), anyText, "claims that a token must have")
    .default({})
    .describe("Claims and values that a token must have."),
  certificateAuthority: text(
    "certificates in PEM that sign the provider's own",
    "the text between and with the lines BEGIN and END CERTIFICATE",
    /^\s*-----BEGIN CERTIFICATE-----[\s\S]+-----END CERTIFICATE-----\s*$/,
    262_144,
  )
    .optional()
    .describe("CA of the provider's certificate, in PEM format. Default: the CAs of the hosts."),
});

const flags = named(
  text("a flag without its hyphens", "goaway-chance", /^[a-z][a-z0-9-]*$/, 100),
  text("a string; put it in quotes", '"0.001"', /^[^\n]*$/, 4096),
  "flags: name to value",
).default({});

/** Keys of `quorum:controlPlane` for hardening. */
export const hardeningKeys = {
  encryption: mapping({
    provider: choice(["secretbox", "aescbc", "identity"])
      .default("secretbox")
      .describe("Encryption provider for objects in etcd; `identity` does not encrypt."),
    resources: list(resource, "kinds of objects")
      .min(1, { error: "a list with at least one kind; set it, for example to [secrets]" })
      .default(["secrets"])
      .describe("Resources that are encrypted."),
    keyGeneration: integer(1, 1000, 2).default(1).describe("Increase it by one to rotate the key."),
  })
    .prefault({})
    .describe("Encryption of objects in etcd."),
  audit: mapping({
    enabled: flag().default(true).describe("Whether the API server writes an audit log."),
    maxAgeDays: integer(1, 3650, 30).default(30).describe("Retention of rotated files in days."),
    maxBackups: integer(1, 1000, 10).default(10).describe("Maximum number of rotated files."),
    maxSizeMiB: memory(1, 10_240, 100).default(100).describe("Size in MiB at which the file is rotated."),
  })
    .prefault({})
    .describe("Audit log of the API server."),
  issuers: named(label("an issuer's name", "login"), issuer, "issuers, by name")
    .default({})
    .describe("Identity providers (OIDC) whose tokens the API server accepts."),
  apiServer: mapping({
    maxRequestsInFlight: integer(1, 100_000, 400)
      .optional()
      .describe(
        "Maximum number of concurrent read requests. Default: derived from the memory of the smallest control-plane host.",
      ),
    maxMutatingRequestsInFlight: integer(1, 100_000, 200)
      .optional()
      .describe("Maximum number of concurrent write requests. Default: half of maxRequestsInFlight."),
  })
    .prefault({})
    .describe("Limits of the API server."),
  flags: mapping({
    apiServer: flags.describe("Flags of kube-apiserver."),
    controllerManager: flags.describe("Flags of kube-controller-manager."),
    scheduler: flags.describe("Flags of kube-scheduler."),
    etcd: flags.describe("Flags of etcd."),
  })
    .prefault({})
    .describe("Flags of the control plane components, which override those of the plan."),
  certificates: mapping({
    days: integer(1, 3650, 365).default(365).describe("Validity of certificates in days."),
    authorityDays: integer(1, 36_500, 3650)
      .default(3650)
      .describe("Validity of the CAs in days. Only applied when the cluster is created."),
  })
    .prefault({})
    .describe("Lifetime of the certificates."),
  cloudProvider: text("the name of a cloud, in lower case", "openstack", dnsLabel, 63)
    .optional()
    .describe("Cloud whose controller manager you install: kubelets run with --cloud-provider=external."),
};
