import { allCommands } from "../command-table.ts";
import { helpOf, commandLineOf } from "../../src/cli/options/help.ts";

const introduction = `# Commands

Generated from \`--help\` by \`npm run docs\`. \`npx quorum --help\` lists the everyday commands, and \`npx quorum help --all\` all of them.

- **The stack** is that of \`--stack\`, else of \`PULUMI_STACK\`, else of the only stack file, else \`dev\`. The first line names it with its
  cluster: on standard output for commands that deploy, otherwise on standard error. With the Pulumi CLI, a command stops if
  \`pulumi stack select\` has selected another stack than this default.
- **\`--json\`** prints one document on standard output, and everything else on standard error. That of \`up\` has \`stack\`, \`engine\`,
  \`outputs\`, and with the direct engine the numbers of objects as \`summary\`. That of a failed \`up\` has \`stack\` and \`error\`, with \`message\`,
  perhaps the \`next\` step, and the \`kind\`: \`failed\` in the write, \`unfinished\`, \`refused\` (exit code 3), \`locked\`, \`unreachable\`, \`interrupted\`, or any other \`error\`.
- **An argument that a command does not use** is an error. One that earlier releases ignored gets a warning instead, unless that would
  delete data or misplace a key, as in \`local remove mesh\` or \`backup keygen FILE --to DIR\`.
- **A dry run** of \`up\` is \`preview\`. \`control-plane\` and \`handover\` have \`--show\`; \`backup restore\` and \`fill\` change nothing without \`--yes\`.
- **Exit codes:** 0 for success; 1 for a failure; 2 for a difference with \`diff --exit-code\`, or a finding with
  \`supply-chain scan --fail-on\`; 3 if the policy or a check of volumes refuses a change; 130 after Ctrl-C.
- **Colours** appear on a terminal, unless \`NO_COLOR\` is set; \`FORCE_COLOR=1\` turns them on elsewhere.
- **Completion** of \`quorum\` and \`npx quorum\`: run \`npx quorum completion bash > ~/.quorum-completion\`, or the same with \`zsh\`, and add
  \`source ~/.quorum-completion\` to \`~/.bashrc\` or \`~/.zshrc\`. An existing completion of \`npx\` is kept.
- Pages and messages name the manual's files as \`docs/…\`. \`npx quorum --help\` prints where your installation has them.
- In a checkout of quorum, each command is also a script: \`npm run plan -- --stack prod\`. Without \`--\`, npm interprets the options.
- Paths in options are relative to the current directory, and \`~\` is your home directory. Paths in a stack file are relative to the
  directory of \`Pulumi.yaml\`.
- Files can be in UTF-8 or UTF-16, with or without a byte-order mark, with any line endings. Other encodings are rejected, with the
  first invalid line.
- Unquoted YAML values are parsed as in Pulumi and Kubernetes: \`0644\` is octal. Quote environment variables such as \`0042\` or \`1e3\`, which
  would be converted, and use \`false\` instead of \`no\` in chart values. Secrets in \`.quorum/secrets.<stack>.yaml\` are used verbatim.
`;

/** docs/reference/commands.md: each command with its options. */
export function commandsPage(): string {
  const sections = Object.entries(allCommands).flatMap(([name, command]) =>
    (command.group === undefined ? [] : ["", ...Object.keys(command.subcommands ?? {})]).map((subcommand) => {
      const heading = `${subcommand === "" ? "##" : "###"} ${commandLineOf(name, subcommand)}`;
      return `${heading}\n\n\`\`\`text\n${helpOf(name, command, subcommand.split(" "))}\n\`\`\`\n`;
    }),
  );
  return [introduction, ...sections].join("\n");
}
