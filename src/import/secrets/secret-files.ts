import { isPlain, isSecretName } from "../compose/private-values.ts";

const names =
  /(^|\/)(\.env[^/]*|[^/]*\.env|[^/]*\.key|id_[a-z0-9]+|\.?htpasswd|\.(netrc|pgpass|my\.cnf|git-credentials))$/i;
/** Patterns of keys, and of passwords with the context that identifies them. */
const contents = [
  /PRIVATE KEY-----/,
  /"(private_key|client_secret|refresh_token|auth)"\s*:\s*"[^"]/,
  /^\s*PrivateKey\s*=\s*\S/m,
  /^\s*client-key-data:\s*\S/m,
  /^[^:\s]+:(\$(2[aby]|apr1|5|6|argon2\w+)\$|\{SHA\})/m,
  /\b_(authToken|password)\s*=\s*[^\s$]/,
  /^\s*machine\s+\S+[^]*?\spassword\s+\S/m,
  /^\s*requirepass\s+\S/m,
  /\b(identified\s+by\s+|password[ \t]+)'[^'$]/i,
  /<\w*(password|secret|token)\w*>[^<\s$]/i,
  /:\/\/[^:@/\s$]+:[^@/\s$]+@/,
];
const setting = /^[ \t]*-?[ \t]*["']?([\w.-]+)["']?[ \t]*[=:][ \t]*["']?([^\s"'#,;]+)/gm;
const program = /\.([cm]?[jt]sx?|py|php|rb|go|java|cs|html?|css|lua|pl)$/i;
/** Their keys are names of packages, such as `jsonwebtoken`. */
const packageList = /(^|\/)(package|composer)\.json$|[.-]lock(\.json|\.yaml)?$/;
/** Start of a value that is a reference. */
const reference = /^[$<{%[|>&*!]/;

/** Whether a file is a secret, judging by its name or because it contains a key or a password. */
export function isSecretFile(path: string, text: string): boolean {
  if (names.test(path) || contents.some((content) => content.test(text))) return true;
  // In source code, `password` on the right-hand side is a variable's name.
  if (program.test(path) || packageList.test(path)) return false;
  return [...text.matchAll(setting)].some(
    ([, name = "", value = ""]) =>
      !reference.test(value) && !value.startsWith("/") && isSecretName(name) && !isPlain(name, value, []),
  );
}
