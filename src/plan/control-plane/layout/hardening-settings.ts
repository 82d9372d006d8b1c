/** Encryption at rest of the objects in etcd. */
export interface EncryptionSettings {
  /**
   * `secretbox` (XSalsa20 and Poly1305), `aescbc` if only AES is allowed, or `identity`: nothing is encrypted, and
   * encrypted objects are rewritten in plain text.
   *
   * @see https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/#providers
   */
  readonly provider: "secretbox" | "aescbc" | "identity";
  /** Kinds that are encrypted, as `resource` or `resource.group`. */
  readonly resources: readonly string[];
  /**
   * 1 to 1000. Raise it by one to rotate the key: a new key is generated, every object is encrypted with it, and the old key is deleted.
   */
  readonly keyGeneration: number;
}

/** The API server's audit log. */
export interface AuditSettings {
  /** Whether the log is written. */
  readonly enabled: boolean;
  /** Files older than this many days are removed, 1 to 3650. */
  readonly maxAgeDays: number;
  /** Rotated files that are kept, 1 to 1000. */
  readonly maxBackups: number;
  /** Size at which the file is rotated, 1 to 10240. */
  readonly maxSizeMiB: number;
}

/** An OIDC identity provider whose tokens the API server accepts. */
export interface IssuerSettings {
  /** Issuer URL: https, without query or fragment. */
  readonly url: string;
  /** Accepted audiences of its tokens: the client IDs at the provider. */
  readonly audiences: readonly string[];
  readonly usernameClaim: string;
  /** Prefix of every user name. @default the issuer's name in the configuration and a colon */
  readonly usernamePrefix?: string | undefined;
  /** Claim with the groups. Without it, users have no groups. */
  readonly groupsClaim?: string | undefined;
  readonly groupsPrefix: string;
  /** Claims that a token must have, with these values. */
  readonly requiredClaims: Readonly<Record<string, string>>;
  /** CA certificates (PEM) for the provider's certificate. @default the CAs that the host trusts */
  readonly certificateAuthority?: string | undefined;
}

/** Additional flags of a control-plane component, which override the plan's. */
export type ExtraFlags = Readonly<Record<string, string>>;

export interface HardeningSettings {
  /** Encryption at rest. @default Secrets, with `secretbox` */
  readonly encryption: EncryptionSettings;
  /** The API server's audit log. @default 10 files of 100 MiB, for 30 days */
  readonly audit: AuditSettings;
  /** By name. */
  readonly issuers: Readonly<Record<string, IssuerSettings>>;
  /** Limits of concurrent requests. */
  readonly apiServer: {
    /** Maximum concurrent reads of one API server. @default by the memory of the smallest host */
    readonly maxRequestsInFlight?: number | undefined;
    /** The same for writes. @default half of the reads */
    readonly maxMutatingRequestsInFlight?: number | undefined;
  };
  readonly flags: {
    readonly apiServer: ExtraFlags;
    readonly controllerManager: ExtraFlags;
    readonly scheduler: ExtraFlags;
    readonly etcd: ExtraFlags;
  };
  /** Lifetimes of certificates that kubeadm signs; the lifetime of CAs only applies when they are created. */
  readonly certificates: { readonly days: number; readonly authorityDays: number };
  /** Name of the cloud whose controller manager the user installs; nodes wait for it. @default none */
  readonly cloudProvider?: string | undefined;
}
