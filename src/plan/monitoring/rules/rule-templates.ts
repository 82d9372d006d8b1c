import { didYouMean } from "../../util/index.ts";

const keywords = [
  "break",
  "continue",
  "define",
  "else",
  "end",
  "false",
  "if",
  "nil",
  "range",
  "template",
  "true",
  "with",
];
/** Functions of Go's text/template, and of Prometheus 3.16. @see its template/template.go */
const functions = (
  "and call html index js len not or print printf println slice urlquery eq ge gt le lt ne " +
  "args externalURL first graphLink humanize humanize1024 humanizeDuration humanizePercentage humanizeTimestamp label " +
  "match now parseDuration pathPrefix query reReplaceAll safeHtml sortByLabel stripDomain stripPort strvalue tableLink title " +
  "tmpl toDuration toLower toTime toUpper urlQueryEscape value"
).split(" ");
const given = ["labels", "externalLabels", "externalURL", "value"];
const opening = /^(?:if|range|with|define|block)\b/;

/** An error in the template of a label or an annotation, for which Prometheus would reject the whole file. */
export function templateError(text: string): string | undefined {
  const variables = [...given];
  let open = 0;
  for (let from = text.indexOf("{{"); from !== -1; from = text.indexOf("{{", from)) {
    const action = /^\{\{-?\s*((?:"(?:\\.|[^"\\\n])*"|`[^`]*`|\/\*.*?\*\/|(?!\}\})[^])*?)\s*-?\}\}/.exec(
      text.slice(from),
    );
    if (!action) return `has a {{ without }} at "${text.slice(from, from + 30)}"; close it`;
    from += action[0].length;
    const code = (action[1] ?? "").replace(/"(?:\\.|[^"\\])*"|`[^`]*`|\/\*.*?\*\//gs, '""');
    const wrong = codeError(code, variables);
    if (wrong !== undefined) return `${wrong} in ${action[0]}`.replace(/^(.*); (.*) in (\{\{.*)$/s, "$1 in $3; $2");
    if (opening.test(code)) open++;
    if (/^end\b/.test(code)) open--;
    if (open < 0) return "has an end too many; remove it";
  }
  return open > 0 ? "has an if, range or with without {{ end }}; close it" : undefined;
}

/** Also appends the variables that the code declares to `variables`. */
function codeError(code: string, variables: string[]): string | undefined {
  if (code === "") return "is empty; add an expression";
  if (/[^\S \t\r\n]/.test(code)) return "has a special space character; retype it";
  const [, before, label] = /([$\w.]+)\.([A-Za-z_]\w*-[\w-]*)/.exec(code) ?? [];
  if (label !== undefined) return `has a - in a name; write index ${before ?? ""} "${label}"`;
  for (const [, name] of code.matchAll(/\$(\w+)(?=\s*(?:,\s*\$\w+\s*)?:=)/g)) variables.push(name ?? "");
  for (const [, name] of code.matchAll(/\$(\w+)/g)) {
    if (!variables.includes(name ?? ""))
      return `has $${name}, which does not exist; use ${hint(name ?? "", variables, "$")}`;
  }
  for (const [name] of code.matchAll(/(?<![\w.$"])[A-Za-z_]\w*/g)) {
    const known = [...keywords, ...functions];
    if (!known.includes(name)) return `has ${name}, which is not a function; use ${hint(name, functions, "")}`;
  }
  return undefined;
}

function hint(name: string, known: readonly string[], sign: string): string {
  const near = didYouMean(name, known);
  return near === undefined ? "a function of Prometheus" : `${sign}${near}`;
}
