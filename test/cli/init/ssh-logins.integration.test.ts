import { expect, test } from "vitest";
import { hasNamespaces, isolated, module } from "../../support/linux-namespaces.ts";
import { isMissing } from "../../support/missing-program.ts";
import { source, sshLab } from "../../support/ssh-lab.ts";

const lacksLab = !hasNamespaces || isMissing("/usr/sbin/sshd");

const start = `import { execSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { readServers } from ${source("cli/init/read-servers.ts")};
import { parseConfig } from ${source("config/parse.ts")};
import { workspace } from ${source("engine/stack-file/load-stack.ts")};
workspace.stateDir = "/media/a state";
const init = async (log = () => {}) => {
  const { controlPlane } = await readServers("prod", { host: ["shop"] }, log);
  const config = parseConfig({ edition: 4, controlPlane, monitoring: { alertmanager: { unattended: true } } });
  return { workspace, controlPlane: config.controlPlane, log };
};`;

const shop = "Host shop\nHostName 10.9.9.2\nIdentityFile ~/key";
const hidden = "Host jump\nHostName 10.9.9.2\nIdentityFile ~/key\nHost shop\nHostName 10.8.8.8\nIdentityFile ~/key";
const configurations = {
  "the seventh key of an agent":
    "Host shop\nHostName 10.9.9.2\nIdentityFile ~/only.pub\nHost *\nIdentitiesOnly yes\nIdentityAgent ~/agent",
  "an included file with a DNS name and a port": "Include conf.d/*",
  "an entry for a terminal": `${shop}\nRemoteCommand tmux\nRequestTTY force\nHostKeyAlias other`,
  "a jump host with its own entry": `${hidden}\nProxyJump jump`,
  "two jumps": `${hidden}\nProxyJump jump,jump:2222`,
  "a ProxyCommand": `${hidden}\nProxyCommand ssh -W %h:%p jump`,
};

test.skipIf(lacksLab)("what works with ssh works with --host, with later commands, and in a new clone", () => {
  const code = `${start}
import * as hosts from ${source("operations/hosts/reach-hosts.ts")};
let settings;
for (const [name, text] of Object.entries(${JSON.stringify(configurations)})) {
  writeFileSync(".ssh/config", text);
  settings = await init();
  rmSync(workspace.stateDir, { recursive: true });
  console.log(name, ...(await hosts.loginProblems(settings)).map(({ text }) => text));
}
writeFileSync(".ssh/config", ${JSON.stringify(shop)});
settings = await init();
console.log(await hosts.needsSshConfig(settings));
process.env.SSH_AUTH_SOCK = "/media/agent";
execSync("ssh-add -qD; ssh-add -q key");
console.log(await hosts.needsSshConfig(settings));`;
  const output = isolated(`${sshLab}
mkdir .ssh/conf.d; printf 'Host shop\\nHostName=shop.test\\nPort 2222\\nIdentityFile ~/key\\n' >.ssh/conf.d/shop
echo "* $(cat ssh/*.pub)" >.ssh/known_hosts; cp key.pub only.pub
for n in 1 2 3 4 5 6; do ssh-keygen -q -t ed25519 -N '' -f other$n; done
ssh-agent -a /media/agent >/dev/null; SSH_AUTH_SOCK=/media/agent ssh-add -q other? key
HTTPS_PROXY=http://127.0.0.1:1 ${module(code)}`);
  expect(output.split("\n")).toEqual([...Object.keys(configurations), "true", "false"]);
});

test.skipIf(lacksLab)("closed ports and a Docker on the server are named before the first installation", () => {
  const code = `${start}
import { refuseUnfitHosts } from ${source("operations/hosts/prepare-hosts.ts")};
import { planControlPlane } from ${source("plan/control-plane/index.ts")};
const printError = ({ message }) => console.log(message.replaceAll("\\n", ""));
const up = (settings) =>
  refuseUnfitHosts(settings, planControlPlane(settings.controlPlane), { ports: [80, 443], refuses: true }).then(() => console.log("passed"), printError);
writeFileSync(".ssh/config", ${JSON.stringify(shop)});
const settings = await init(console.log);
await up(settings);
process.env.HTTPS_PROXY = "http://127.0.0.1:1";
await up(settings);
delete process.env.HTTPS_PROXY;
execSync("nsenter --net=/run/netns/server iptables -F INPUT");
await up(settings);
writeFileSync(".ssh/config", ${JSON.stringify(configurations["a jump host with its own entry"])});
const { controlPlane } = settings;
const ssh = { ...controlPlane.ssh, bastion: { host: "10.9.9.2", port: 22 } };
const hosts = { a: { ...controlPlane.hosts["server-1"], address: "10.8.8.8" } };
await up({ ...settings, controlPlane: { ...controlPlane, ssh, hosts } });
writeFileSync("bin/dockerd", "", { mode: 0o755 });
writeFileSync(".ssh/config", ${JSON.stringify(shop)});
await init().catch(printError);`;
  const output = isolated(`${sshLab}
on iptables -A INPUT -p tcp --dport 6443 -j REJECT; on iptables -A INPUT -p tcp --dport 80 -j DROP
${module(code)}`);
  expect(output.split("\n")).toEqual([
    expect.stringMatching(/^warning: .* 10.9.9.2:6443 and 10.9.9.2:80 of server-1; .*provider's firewall/),
    expect.stringMatching(/^up needs port 6443 .* no host was changed/),
    "passed",
    "passed",
    expect.stringMatching(/^warning: .* to 10.8.8.8:6443 of a; .*VPN/),
    "passed",
    expect.stringMatching(/^server-1 .*dockerd.*; use a server without Docker, containerd and Kubernetes$/),
  ]);
});
