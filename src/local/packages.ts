import { existsSync, readdirSync, renameSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { inTemporaryDirectory } from "../system/files.ts";
import { ensureDir, stateDir } from "../system/paths.ts";
import { run, tryRun } from "../system/run.ts";

/** Binaries that local hosts need on this machine, and their Debian packages. */
const programs: Record<string, string> = {
  containerd: "containerd",
  // containerd uses it to unpack images if it is installed: a third less work than its built-in decompression.
  unpigz: "pigz",
  runc: "runc",
  sshd: "openssh-server",
  ssh: "openssh-client",
  "ssh-keygen": "openssh-client",
  ip: "iproute2",
  iptables: "iptables",
  conntrack: "conntrack",
  ethtool: "ethtool",
  socat: "socat",
  nsenter: "util-linux",
  unshare: "util-linux",
  flock: "util-linux",
  mount: "mount",
  dockerd: "docker.io",
  docker: "docker-cli",
  mmdebstrap: "mmdebstrap",
  // mmdebstrap uses it to check whether apt already trusts a suite's keys, which it only does on Debian.
  gpg: "gpg",
  gcc: "gcc",
  mvn: "maven",
  pip3: "python3-pip",
};

/** Files that these binaries need, but that their packages do not include on every distribution. */
const files: Record<string, string> = {
  "/usr/lib/cni/ptp": "containernetworking-plugins",
  "/usr/include/stdio.h": "libc6-dev",
  "/usr/share/keyrings/debian-archive-keyring.gpg": "debian-archive-keyring",
};

const windows = process.platform === "win32";
const searchPath = windows
  ? []
  : ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin", "/usr/local/go/bin"];

/** Where binaries are looked for: the PATH, then the system's directories. */
export const programDirectories = (): string[] => [
  ...(process.env["PATH"] ?? "").split(delimiter).filter((directory) => directory !== ""),
  ...searchPath,
];

/** Path of a binary on this machine. */
export function findProgram(name: string): string | undefined {
  const names = windows ? [`${name}.exe`, `${name}.cmd`] : [name];
  return programDirectories()
    .flatMap((directory) => names.map((file) => join(directory, file)))
    .find((path) => existsSync(path));
}

export function missingPackages(exists: (file: string) => boolean = existsSync): string[] {
  const missing = [
    ...Object.entries(programs).filter(([program]) => findProgram(program) === undefined),
    ...Object.entries(files).filter(([file]) => !exists(file)),
  ];
  const names = new Set(missing.map(([, packageName]) => packageName));
  // Debian 13 has a separate package for Docker's client. In earlier versions and in Ubuntu the daemon's package contains it.
  if (names.has("docker.io")) names.delete("docker-cli");
  return [...names].sort();
}

/** Installs the Debian packages that local hosts need. @throws with what is missing if it cannot install them */
export async function ensurePackages(log: (line: string) => void): Promise<void> {
  await install(() => missingPackages(), log);
}

export async function install(findMissing: () => string[], log: (line: string) => void): Promise<void> {
  const missing = findMissing();
  if (missing.length === 0) return;
  if (findProgram("apt-get") === undefined) {
    throw new Error(
      `this machine does not have ${missing.join(", ")} (Debian packages) and no apt-get to install them; install them, or use your own cluster: npx quorum start --context NAME`,
    );
  }
  log(`installing Debian packages: ${missing.join(" ")}`);
  const logFile = join(ensureDir(join(stateDir, "logs")), "apt.log");
  const update = await tryRun("apt-get", ["update"], { logFile });
  if (update.code !== 0) log(`  apt-get update failed (${logFile}); continuing with the existing package lists`);
  await refuseRemovals(missing);
  await withoutServices(async () => {
    // Makes systemctl treat the machine as offline, so that package scripts cannot start services with it.
    const env = { DEBIAN_FRONTEND: "noninteractive", SYSTEMD_OFFLINE: "1" };
    // A new machine often installs its updates at this time.
    const options = ["-y", "--no-remove", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=600"];
    await run("apt-get", ["install", ...options, ...missing], { logFile, env });
  }, log);
  const stillMissing = findMissing();
  // Some missing packages only become apparent after others are installed.
  if (stillMissing.some((name) => !missing.includes(name))) return install(findMissing, log);
  if (stillMissing.length > 0)
    throw new Error(`apt-get installed its packages, but ${stillMissing.join(", ")} is still missing; see ${logFile}`);
}

/**
 * Takes a program out of a Debian package without installing it, so that the machine gets neither its service nor its user.
 *
 * @param target its path, with the name that it has in /usr/bin
 * @returns the package's version; undefined if it is unavailable
 */
export async function extractProgram(name: string, target: string): Promise<string | undefined> {
  if (findProgram("apt-get") === undefined) return undefined;
  return inTemporaryDirectory(join(ensureDir(dirname(target)), ".package-"), async (cwd) => {
    const { code } = await tryRun("apt-get", ["download", name], { cwd });
    const [file] = readdirSync(cwd);
    if (code !== 0 || file === undefined) return undefined;
    await run("dpkg-deb", ["--extract", file, "."], { cwd });
    renameSync(join(cwd, "usr", "bin", basename(target)), target);
    return (await run("dpkg-deb", ["--field", file, "Version"], { cwd })).trim();
  });
}

/**
 * Without a terminal, apt removes conflicting packages without a prompt: docker.io would remove Docker Desktop, which has no `dockerd`.
 *
 * @throws naming the packages that would be removed
 */
async function refuseRemovals(missing: readonly string[]): Promise<void> {
  const plan = await run("apt-get", ["install", "--simulate", "--no-install-recommends", ...missing]);
  const removed = [...plan.matchAll(/^Remv (\S+)/gm)].map(([, name]) => name);
  if (removed.length === 0) return;
  throw new Error(
    `this machine does not have ${missing.join(", ")} (Debian packages), but apt-get would remove ${removed.join(", ")} to install that; nothing was changed. Install them from the same repository (for docker-ce-cli: apt-get install docker-ce), or use your own cluster: npx quorum start --context NAME`,
  );
}

/**
 * Prevents services of an installation from starting: only the binaries are needed, and OpenSSH's package, for example,
 * would enable password logins.
 */
async function withoutServices(installation: () => Promise<void>, log: (line: string) => void): Promise<void> {
  const before = await enabledServices();
  try {
    await installation();
  } finally {
    const added = (await enabledServices()).filter((unit) => !before.includes(unit));
    if (added.length > 0) {
      await run("systemctl", ["disable", ...added], { evenIfInterrupted: true });
      log(`  their services are not started (to start one: systemctl enable --now NAME): ${added.join(" ")}`);
    }
  }
}

/** Services that systemd starts at boot; empty without systemd. */
async function enabledServices(): Promise<string[]> {
  if (findProgram("systemctl") === undefined) return [];
  const args = ["list-unit-files", "--state=enabled", "--no-legend", "--no-pager"];
  const { code, stdout } = await tryRun("systemctl", args, { evenIfInterrupted: true });
  return code === 0 ? [...stdout.matchAll(/^\S+/gm)].map(([unit]) => unit) : [];
}
