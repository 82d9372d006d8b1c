import { spawn } from "node:child_process";

// The Pulumi CLI, for tests that start a script in a clone. Its plugins must be on the PATH.

// Separate pipes: Node changes the write mode of a shared one, and the CLI would lose part of its output.
const child = spawn("pulumi", process.argv.slice(2), { stdio: ["inherit", "pipe", "pipe"] });
child.stdout.pipe(process.stdout);
child.stderr.pipe(process.stderr);
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => child.kill(signal));
child.on("close", (code) => {
  process.stdout.write("", () => process.exit(code ?? 1));
});
