import { commands } from "../command-table.ts";
import { type OptionName, type OptionSpec, optionTable } from "../options/option-table.ts";
import { readWords } from "../options/options.ts";
import { isPath, literalsOf, usagesOf } from "../options/usages.ts";
import { printLine } from "../../system/output.ts";

/** `npx quorum completion bash | zsh`: a script that completes `quorum` and `npx quorum`, without starting either. */
export function completion(argv: string[]): Promise<number> {
  printLine(`${candidatesFunction()}\n\n${readWords("completion", argv).words[0] === "zsh" ? zsh : bash}`);
  return Promise.resolve(0);
}

const listed = Object.entries(commands).filter(([, { group }]) => group !== undefined);
const usages = listed.flatMap(([name, command]) => usagesOf(name, command));

/** The branches of a `case` that print the words which can follow the words typed so far. */
function wordCases(): string[] {
  const pairs = usages.flatMap(({ name, arguments: [first] = [] }) => [
    ...name.split(" ").map((word, index, all) => ({ before: all.slice(0, index).join(" "), word })),
    ...literalsOf(first).map((word) => ({ before: name, word })),
  ]);
  return [...Map.groupBy(pairs, ({ before }) => before)].map(
    ([before, next]) => `    '${before}') echo ${[...new Set(next.map(({ word }) => word))].join(" ")} ;;`,
  );
}

/** The branches of a `case` that print the options. Before its subcommand, a command offers the options of all of them. */
function optionCases(): string[] {
  const parents = listed.flatMap(([name, command]) =>
    command.subcommands ? { name, options: usagesOf(name, command).flatMap(({ options }) => options) } : [],
  );
  return [...usages, ...parents]
    .sort((a, b) => b.name.length - a.name.length)
    .map(({ name, options }) => `      '${name} '*) echo --${[...new Set(options), "help"].join(" --")} ;;`);
}

function flagsOf(name: OptionName): string {
  const spec = optionTable[name];
  return `${"short" in spec ? `-${spec.short}|` : ""}--${name}`;
}

/** Shell code for both shells, which prints the candidates. It fails where the shell should complete files. */
function candidatesFunction(): string {
  const withValue = (Object.keys(optionTable) as OptionName[]).filter((name) => optionTable[name].type === "string");
  const values = withValue.flatMap((name) => {
    const { value }: OptionSpec = optionTable[name];
    if (name === "stack") return [];
    return `    ${flagsOf(name)}) ${isPath(value) ? "return 1" : `echo ${literalsOf(value).join(" ")}; return`} ;;`;
  });
  return `# The arguments: the current word, then the words between quorum and it.
_quorum_candidates() {
  local current="$1" typed= previous= word=
  shift
  for word in "$@"; do
    # Bash splits --stack=dev into three words.
    case $word in '=') continue ;; esac
    case $previous in
      ${withValue.map(flagsOf).join("|")}) ;;
      *) case $word in -*) ;; *) typed="\${typed:+$typed }$word" ;; esac ;;
    esac
    previous=$word
  done
  case $previous in
    ${flagsOf("stack")}) ls . deploy 2>/dev/null | sed -n 's/^Pulumi\\.\\([A-Za-z0-9_.-]*\\)\\.yaml$/\\1/p'; return ;;
${values.join("\n")}
  esac
  case $current in -*)
    case "$typed " in
${optionCases().join("\n")}
      'help '*) echo --all ;;
      *) echo --help --version ;;
    esac
    return ;;
  esac
  case $typed in
${wordCases().join("\n")}
    *) return 1 ;;
  esac
}`;
}

const bash = `_quorum() {
  local first=1 found current=\${COMP_WORDS[COMP_CWORD]}
  if [ "\${COMP_WORDS[0]}" = npx ]; then first=2; fi
  COMPREPLY=()
  [ "$first" = 1 ] || { [ "\${COMP_WORDS[1]}" = quorum ] && [ "$COMP_CWORD" -gt 1 ]; } || return 0
  found=$(_quorum_candidates "$current" "\${COMP_WORDS[@]:first:COMP_CWORD-first}") || return 0
  COMPREPLY=($(compgen -W "$found" -- "$current"))
}
complete -o default -F _quorum quorum
complete -p npx >/dev/null 2>&1 || complete -o default -F _quorum npx`;

const zsh = `_quorum() {
  local first=2 found
  if [[ $words[1] = npx ]]; then first=3; fi
  if [[ $first = 2 || ( $words[2] = quorum && $CURRENT -gt 2 ) ]] &&
    found=$(_quorum_candidates "$words[CURRENT]" \${words[first,CURRENT-1]}); then
    compadd -- \${=found}
  else
    _files
  fi
}
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit; }
compdef _quorum quorum
(( $+_comps[npx] )) || compdef _quorum npx`;
