import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../support/temporary-files.ts";

let seconds = 1_700_000_000;

/** A Git repository whose commits are a minute apart. Commands find it through `env`. */
export class Repository {
  readonly root = temporaryDirectory();
  readonly env = { GIT_DIR: join(this.root, ".git") };

  /** @param origin what it clones, with these options */
  constructor(origin?: Repository, ...options: string[]) {
    if (origin === undefined) this.git("init", "--initial-branch=main");
    else this.git("clone", ...options, `file://${origin.root}`, ".");
  }

  git(...args: string[]): string {
    const date = `${(seconds += 60)} +0000`;
    const env = { ...process.env, GIT_DIR: undefined, GIT_COMMITTER_DATE: date, GIT_AUTHOR_DATE: date };
    const user = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false"];
    return execFileSync("git", [...user, ...args], { cwd: this.root, env, encoding: "utf8", stdio: "pipe" }).trim();
  }

  /** Commits a new file. */
  commit(name: string): this {
    writeFileSync(join(this.root, name), name);
    this.git("add", name);
    this.git("commit", "-m", name);
    return this;
  }
}
