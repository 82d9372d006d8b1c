/**
 * A private key that OpenSSH can read. Windows line endings are converted and a missing last one is added: OpenSSH
 * would only report "Permission denied".
 *
 * @param key configuration key, for messages
 * @throws if it is something else that is often confused with a private key
 */
export function openSshKey(text: string, key: string): string {
  const fault = faultOf(text);
  if (fault !== undefined) throw new Error(`${key} ${fault}`);
  return text.includes("-----BEGIN") ? `${text.replaceAll("\r", "").trim()}\n` : text;
}

function faultOf(text: string): string | undefined {
  if (/^\s*(ssh-|ecdsa-|sk-)\S+ /.test(text)) return "is a public key; set the private one, the file without .pub";
  if (text.startsWith("PuTTY-User-Key-File"))
    return "is a key in PuTTY's format; convert it for OpenSSH: puttygen KEY -O private-openssh -o NEW";
  if (/ENCRYPTED/.test(text) || hasCipher(text))
    return "has a passphrase, but there is no prompt for it here; set a key without one (ssh-keygen -p -f COPY), or remove it and set quorum:controlPlane.ssh.agent to true";
  return undefined;
}

/** OpenSSH's own format starts with the cipher that protects the key. */
function hasCipher(text: string): boolean {
  const [, body] = /-----BEGIN OPENSSH PRIVATE KEY-----([^-]+)/.exec(text) ?? [];
  if (body === undefined) return false;
  const bytes = Buffer.from(body, "base64");
  const magic = "openssh-key-v1\0";
  if (bytes.length < magic.length + 4 || !bytes.toString("latin1").startsWith(magic)) return false;
  const from = magic.length + 4;
  return bytes.toString("latin1", from, from + bytes.readUInt32BE(magic.length)) !== "none";
}
