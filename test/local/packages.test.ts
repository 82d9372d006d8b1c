import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { extractProgram, install, missingPackages } from "../../src/local/packages.ts";
import { failureOf } from "../support/failure.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

/** Fake apt and systemd of a machine without an OpenSSH server. They record their calls. */
function machine({ removes = "", installs = "true" } = {}) {
  const directory = temporaryDirectory();
  const [calls, installed] = [join(directory, "calls"), join(directory, "installed")];
  fakeProgram(
    "apt-get",
    `echo "apt-get $* offline=$SYSTEMD_OFFLINE" >>${calls}
    case "$*" in
      *--simulate*) echo "Inst openssh-server (1:9.2)"; echo "${removes}" ;;
      install*) touch ${installed}; ${installs} ;;
    esac`,
  );
  fakeProgram(
    "systemctl",
    `if [ "$1" != list-unit-files ]; then echo "systemctl $*" >>${calls}; exit; fi
    echo "cron.service enabled enabled"
    [ ! -e ${installed} ] || printf '%s enabled enabled\\n' ssh.service ssh.socket`,
  );
  return {
    missing: () => (existsSync(installed) ? [] : ["openssh-server"]),
    called: () => readFileSync(calls, "utf8"),
  };
}

const quietly = () => undefined;

it("a program is reported as unavailable if the distribution has no package of it", async () => {
  fakeProgram("apt-get", "exit 100");
  expect(await extractProgram("docker-registry", join(temporaryDirectory(), "docker-registry"))).toBeUndefined();
});

describe("installed packages", () => {
  it("do not start their services, now or at the next boot", async () => {
    const { missing, called } = machine();
    const output: string[] = [];
    await install(missing, (line) => output.push(line));
    expect(called()).toMatch(/^apt-get install -y .*-o DPkg::Lock::Timeout=600 .*openssh-server offline=1$/m);
    expect(called()).toMatch(/^systemctl disable ssh\.service ssh\.socket$/m);
    expect(output.at(-1)).toMatch(/services are not started .*: ssh\.service ssh\.socket$/);
  });

  it("start no service even if the installation fails halfway", async () => {
    const { missing, called } = machine({ installs: "exit 100" });
    expect(await failureOf(() => install(missing, quietly))).toMatch(/exited with code 100/);
    expect(called()).toMatch(/^systemctl disable ssh\.service ssh\.socket$/m);
  });

  it("do not remove installed packages", async () => {
    const { missing, called } = machine({ removes: "Remv docker-ce-cli [5:28.0.1]\nRemv docker-desktop [4.40.0]" });
    expect(await failureOf(() => install(missing, quietly))).toMatch(
      /does not have openssh-server .* would remove docker-ce-cli, docker-desktop to install that; nothing was changed\. .*apt-get install docker-ce/,
    );
    expect(called()).not.toMatch(/install -y/);
  });

  it("are checked again after installation, as Docker's client is a separate package in Debian 13", async () => {
    const { called } = machine();
    const rounds = [["docker.io"], ["docker-cli"], ["docker-cli"], []];
    await install(() => rounds.shift() ?? [], quietly);
    expect(called()).toMatch(/install -y .* docker\.io [^]*install -y .* docker-cli /);
  });

  it("provide every file that image builds need", () => {
    const without = (missing: string) => missingPackages((file) => file !== missing);
    expect(without("/usr/include/stdio.h")).toContain("libc6-dev");
    expect(without("/usr/share/keyrings/debian-archive-keyring.gpg")).toContain("debian-archive-keyring");
    expect(without("")).not.toContain("libc6-dev");
  });
});
