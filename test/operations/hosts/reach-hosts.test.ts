import { describe, expect, onTestFinished, test, vi } from "vitest";
import { loginProblems, refuseUnreachableHosts, waitForBoot } from "../../../src/operations/hosts/reach-hosts.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";
import { threeHosts } from "../../support/three-hosts.ts";
import { fakeSsh } from "../../support/served-programs.ts";

/** A fake ssh that connects to every host except the listed ones. */
function sshWithout(reasons: Readonly<Record<string, string>>): void {
  const cases = Object.entries(reasons).map(([address, reason]) => `*"${address}"*) echo "${reason}" >&2; exit 255;;`);
  fakeProgram("ssh", `case "$*" in\n${cases.join("\n")}\nesac\nexec bash -s`);
}

describe("hosts that SSH cannot reach", () => {
  const ask = () =>
    refuseUnreachableHosts({ workspace: temporaryWorkspace(), controlPlane: threeHosts({ port: 2222 }) });

  test("are reported together with key, reason and fix, before any change", async () => {
    sshWithout({
      "192.0.2.1": "connect to host 192.0.2.1 port 2222: Connection timed out",
      "192.0.2.3": "Permission denied (publickey).",
    });
    const failure = await failureOf(ask);
    expect(failure.split("\n")).toEqual([
      "the control plane has 2 problems:",
      expect.stringMatching(
        /^ {2}quorum:controlPlane\.hosts\.a\.address is 192\.0\.2\.1, but port 2222 of it is not accessible as root: .*timed out; start the host and its sshd, or correct its address in quorum:controlPlane\.hosts$/,
      ),
      expect.stringMatching(
        /^ {2}quorum:controlPlane\.hosts\.c\.address is 192\.0\.2\.3, but port 2222 of it is not accessible as root: Permission denied .*; set quorum:controlPlane\.ssh to a user and key that the host accepts$/,
      ),
    ]);
  });

  test("include an image that tells root to log in as another user", async () => {
    fakeProgram("ssh", `echo 'Please login as the user "debian" rather than the user "root".'; exit 142`);
    expect(await failureOf(ask)).toContain("; set quorum:controlPlane.ssh.user to debian");
  });

  test("are not reported if every login succeeds", async () => {
    sshWithout({});
    await expect(ask()).resolves.toBeUndefined();
  });
});

describe("a host that may still boot", () => {
  /** @param failures of its logins, each of which lasts for a minute */
  async function waitThrough(failures: readonly string[]): Promise<{ minutes: number; problems: number }> {
    let minutes = 0;
    await fakeSsh((address) => {
      const text = failures[minutes];
      return address === "192.0.2.1" && text !== undefined ? { code: 255, text } : undefined;
    });
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    const clock = setInterval(() => {
      if (vi.getTimerCount() === 0) return;
      minutes++;
      vi.advanceTimersByTime(60_000);
    }, 5);
    onTestFinished(() => {
      clearInterval(clock);
      vi.useRealTimers();
    });
    const settings = { workspace: temporaryWorkspace(), controlPlane: threeHosts(), log: () => undefined };
    const { length } = await waitForBoot(settings, await loginProblems(settings));
    return { minutes, problems: length };
  }

  test.each([
    ["is waited for until it has the key", ["Connection refused", "Permission denied"], 2, 0],
    ["is given up after two minutes", Array<string>(9).fill("Connection refused"), 2, 1],
    ["is not one that is off", ["Connection timed out"], 0, 1],
    ["is not one that denies the first login", ["Permission denied"], 0, 1],
  ])("%s", async (_, failures, minutes, problems) => {
    expect(await waitThrough(failures)).toEqual({ minutes, problems });
  });
});
