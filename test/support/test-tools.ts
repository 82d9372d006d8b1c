import { existsSync } from "node:fs";
import { join } from "node:path";
import { findProgram, install } from "../../src/local/packages.ts";
import { withLock } from "../../src/system/lock.ts";
import { cacheDir, ensureDir } from "../../src/system/paths.ts";

/** Tools that tests without a cluster and workflow scripts use. */
const tools = [
  "haproxy",
  "keepalived",
  "age",
  "rclone",
  "curl",
  "jq",
  "shellcheck",
  "mmdebstrap",
  "gpg",
  "nft",
  "wg",
  "wireguard-go",
  "tcpdump",
  "ip",
  "iptables",
  "dnsmasq",
  "mkfs.ext4",
  "gcc",
  "pkg-config",
];
/** Packages that are not named after their program. */
const packages: Readonly<Record<string, string>> = {
  nft: "nftables",
  wg: "wireguard-tools",
  ip: "iproute2",
  dnsmasq: "dnsmasq-base",
  "mkfs.ext4": "e2fsprogs",
};

/** The headers that the build of runc needs, by package. */
const headers = { "libc6-dev": "stdlib.h", "libseccomp-dev": "seccomp.h" };

/** Installs the test tools. @throws with the missing tools if it cannot install them */
export async function installTestTools(log: (line: string) => void): Promise<void> {
  // Test files run in parallel, and only one of them may update the package lists.
  await withLock(join(ensureDir(cacheDir), "test-tools.lock"), () =>
    install(
      () => [
        ...tools.filter((program) => findProgram(program) === undefined).map((program) => packages[program] ?? program),
        ...Object.entries(headers).flatMap(([name, header]) => (existsSync(join("/usr/include", header)) ? [] : name)),
      ],
      log,
    ),
  );
}
