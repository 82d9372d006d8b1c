import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import { UserRepository } from "../../support/user-repository.ts";

/** Someone who has only a clone of quorum, and deploys examples/hello by the manual. */
export class ExampleUser extends UserRepository {
  /** Runs a page's commands in a new clone of the last commit. They must create ../hello/deploy. */
  static async install(commands: string): Promise<ExampleUser> {
    const user = new ExampleUser("hello/deploy");
    await user.type(`cd ../.. && rm -r hello && git clone --quiet ${packageRoot} quorum && cd quorum\n${commands}`);
    await user.shell("rm -rf ../../quorum");
    return user;
  }

  /** Runs the lines of a code block until one fails. @returns all that they print */
  async type(lines: string, exitCode = 0): Promise<string> {
    // `bash -e` alone ignores a failure before `&&`.
    const { code, stdout } = await this.tryShell(`exec 2>&1\n${lines.trim().replaceAll(/^.+$/gm, "{ $&\n} || exit")}`);
    console.log(`$ ${lines}\n${stdout}`);
    expect(code, stdout).toBe(exitCode);
    return stdout;
  }

  override remove(): void {
    rmSync(join(this.directory, "../.."), { recursive: true, force: true });
  }
}
