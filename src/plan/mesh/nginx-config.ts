import { glob } from "../util/index.ts";

/** A file of a service, without its comments. */
interface ConfigFile {
  readonly path: string;
  readonly text: string;
}

interface Directive {
  readonly name: string;
  readonly args: readonly string[];
  readonly block: Directive[];
}

/** A server that a `proxy_pass` sends plain HTTP to. */
export interface NginxUpstream {
  readonly address: string;
  /** The Host header of the requests; undefined if it comes from the visitor's request. */
  readonly host: string | undefined;
  /** Undefined: the default of that release of nginx. */
  readonly httpVersion: string | undefined;
}

/** The upstreams in the files of an nginx. Files that no other includes are read as part of `http`, as the images' `conf.d` is. */
export function nginxUpstreams(files: readonly ConfigFile[]): NginxUpstream[] {
  if (!files.some(({ text }) => text.includes("proxy_pass"))) return [];
  const parsed = new Map(files.map(({ path, text }) => [path.replace(/\.template$/, ""), parse(text)]));
  const included = new Set<string>();
  const expand = (directives: readonly Directive[], parents: readonly string[]): Directive[] =>
    directives.flatMap((directive) => {
      if (directive.name !== "include") return { ...directive, block: expand(directive.block, parents) };
      const [pattern = ""] = directive.args;
      const paths = [...parsed.keys()].filter((path) => isIncluded(path, pattern) && !parents.includes(path));
      for (const path of paths) included.add(path);
      // Debian's packages come with this file.
      if (paths.length === 0 && pattern.endsWith("proxy_params")) return parse("proxy_set_header Host $http_host;");
      return paths.flatMap((path) => expand(parsed.get(path) ?? [], [...parents, path]));
    });
  const http = [...parsed]
    .map(([path, directives]) => ({ path, directives: expand(directives, [path]) }))
    .flatMap(({ path, directives }) => (included.has(path) ? [] : directives))
    .flatMap((directive) => (directive.name === "http" ? directive.block : directive));
  return upstreamsIn([http]);
}

/** A file with a relative name is in the service's own directory, which the pattern may spell out. */
function isIncluded(path: string, pattern: string): boolean {
  return path.startsWith("/") ? glob(`*${pattern}`).test(path) : glob(pattern.replace(/.*\//, "")).test(path);
}

/** @param scopes the directives of a block, and then those of the blocks around it */
function upstreamsIn(scopes: readonly (readonly Directive[])[]): NginxUpstream[] {
  // A block inherits directives of a name only if it has none of its own.
  const inherited = (wanted: string) =>
    scopes.map((scope) => scope.filter(({ name }) => name === wanted)).find((found) => found.length > 0) ?? [];
  const visible = (wanted: string, key: string) =>
    scopes.flat().find(({ name, args }) => name === wanted && args[0] === key);
  const resolved = (text = "") =>
    text.replaceAll(/\$\{?(\w+)\}?/g, (written, name: string) => visible("set", `$${name}`)?.args[1] ?? written);
  return (scopes[0] ?? []).flatMap(({ name, args, block }) => {
    if (name !== "proxy_pass") return upstreamsIn([block, ...scopes]);
    const target = /^http:\/\/([^/$]+)/.exec(resolved(args[0]))?.[1];
    if (target === undefined) return [];
    const servers = visible("upstream", target)?.block.filter((each) => each.name === "server");
    const header = inherited("proxy_set_header").find((each) => each.args[0]?.toLowerCase() === "host");
    const host = resolved(header?.args[1] ?? target).replace("$proxy_host", target);
    return (servers?.map((server) => server.args[0] ?? "") ?? [target]).map((address) => ({
      address,
      host: host.includes("$") ? undefined : host,
      httpVersion: inherited("proxy_http_version")[0]?.args[0],
    }));
  });
}

function parse(text: string): Directive[] {
  const top: Directive[] = [];
  const open = [top];
  let words: string[] = [];
  for (const [token] of text.matchAll(/"[^"]*"|'[^']*'|[;{}]|(?:\$\{\w+\}|[^\s;{}])+/g)) {
    if (!/^[;{}]$/.test(token)) {
      words.push(token.replace(/^(["'])(.*)\1$/s, "$2"));
      continue;
    }
    const [name, ...args] = words;
    const block: Directive[] = [];
    words = [];
    if (name !== undefined) (open.at(-1) ?? top).push({ name, args, block });
    if (token === "{") open.push(block);
    if (token === "}") open.pop();
  }
  return top;
}
