import { join } from "node:path";
import { expect, it } from "vitest";
import { hasNamespaces, isolated, module } from "../../support/linux-namespaces.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { isMissing } from "../../support/missing-program.ts";

const sshd = "/usr/sbin/sshd";
const ssh = join(packageRoot, "src/engine/hosts/ssh.ts");

/** Two sshd in an isolated namespace. A fake sudo only prints its caller, since not every machine has sudo. */
const servers = `mount -t tmpfs tmpfs /run; mkdir /run/sshd; cd /media
printf 'root:*:::::::\\nsshd:*:::::::\\nubuntu:*:::::::\\n' >shadow; mount --bind shadow /etc/shadow
{ cat /etc/passwd; echo ubuntu:x:4711:65534::/media:/bin/bash; } >passwd; mount --bind passwd /etc/passwd
mkdir bin; mount --bind bin /usr/local/bin
printf '#!/bin/bash\\n[ "$1" = -n ] && shift && SUDO_USER=$(id -un) exec "$@"\\n' >bin/sudo; chmod +x bin/sudo
for key in host key other; do ssh-keygen -q -t ed25519 -N '' -f $key; done
for n in 1 2; do
  ip address add 10.9.9.$n/32 dev lo
  printf '%s\\n' "ListenAddress 10.9.9.$n" "HostKey /media/host" "AuthorizedKeysFile /media/key.pub" "StrictModes no" "PidFile none" >config$n
  ${sshd} -f /media/config$n -E /media/log$n
done`;

it.skipIf(!hasNamespaces || isMissing(sshd))(
  "connects through a bastion as a user with sudo, against real sshd",
  () => {
    const code = `import { readFileSync } from "node:fs";
import { Ssh } from ${JSON.stringify(ssh)};
const client = new Ssh({ root: "/media", stateDir: "/media/a directory" });
const privateKey = readFileSync("/media/key", "utf8");
const bastion = { host: "10.9.9.2", port: 22, user: "root" };
const script = "echo marker\\necho from $SUDO_USER\\n";
const { code, stdout } = await client.run({ host: "10.9.9.1", port: 22, user: "ubuntu", privateKey, bastion }, script, "marker");
client[Symbol.dispose]();
console.log(code, stdout.trim());`;
    const [output, ...accepted] = isolated(
      `${servers}\n${module(code)}\ngrep -ho 'Accepted publickey for [a-z]*' log1 log2`,
    ).split("\n");
    expect(output).toBe("0 from ubuntu");
    expect(accepted).toEqual(["Accepted publickey for ubuntu", "Accepted publickey for root"]);
  },
);

it.skipIf(!hasNamespaces || isMissing(sshd))("a host and a bastion are accepted only with their own host keys", () => {
  const code = `import { readFileSync } from "node:fs";
import { Ssh } from ${JSON.stringify(ssh)};
const client = new Ssh({ root: "/media", stateDir: "/media/state" });
const [privateKey, own, other] = ["key", "host.pub", "other.pub"].map((file) => readFileSync("/media/" + file, "utf8").trim());
const enter = async (hostKey, keyOfBastion) => {
  const bastion = { host: "10.9.9.2", port: 22, user: "root", hostKey: keyOfBastion };
  const address = { host: "10.9.9.1", port: 22, user: "root", privateKey, hostKey, bastion };
  return client.run(address, "echo marker\\n", "marker").then(() => "entered", (error) => error.message.slice(0, 120));
};
for (const keys of [[own, own], [other, own], [own, other]]) console.log(await enter(...keys));
client[Symbol.dispose]();`;
  expect(isolated(`${servers}\n${module(code)}`).split("\n")).toEqual([
    "entered",
    expect.stringContaining("its host key is not the hostKey"),
    expect.stringContaining("its host key is not the hostKey"),
  ]);
});

it.skipIf(!hasNamespaces || isMissing(sshd))("checks share one login, which ends with the deployment", () => {
  const code = `import { readFileSync } from "node:fs";
import { Ssh } from ${JSON.stringify(ssh)};
import { shareLogins } from ${JSON.stringify(join(ssh, "../shared-logins.ts"))};
Object.assign(process.env, { HOME: "/media", TMPDIR: "/media" });
const bastion = { host: "10.9.9.2", port: 22, user: "root" };
const address = { host: "10.9.9.1", port: 22, user: "root", privateKey: readFileSync("/media/key", "utf8"), bastion };
const connection = async (output) => {
  using client = new Ssh({ root: "/media", stateDir: "/media/state" });
  return (await client.run(address, "echo marker; echo $SSH_CONNECTION", "marker", output)).stdout;
};
const logins = shareLogins();
const first = await connection();
const later = await Promise.all([connection(), connection(), connection({ isUnshared: true })]);
await logins[Symbol.asyncDispose]();
console.log([...later, await connection()].map((each) => each === first).join());`;
  expect(isolated(`${servers}\n${module(code)}`)).toBe("true,true,false,false");
});
