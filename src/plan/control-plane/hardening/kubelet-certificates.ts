import { type ControlPlanePlan, hostDirectory, nodeSeconds, pki, type PlannedHost } from "../layout/index.ts";
import { lines, parseAddress, putFile, shellText } from "../../util/index.ts";

/** Signs the CSRs of kubelets. It runs on the first host, with the list of all nodes that have joined. */
const signer = `${hostDirectory}/sign-kubelets.sh`;
/** A file for each node: the names that its kubelet's certificate may have. */
const namesDirectory = `${hostDirectory}/kubelets`;
const unit = "quorum-sign-kubelets";
/** A kubelet waits this long for each CSR, and then creates a new one. */
const everyMinutes = 15;
/**
 * How often in a row a step must see a request for a foreign name, a second apart. A kubelet asks for the addresses of its Node, which
 * after a recovery or a move are the old ones until it has reported its own.
 */
const foreignSightings = 60;

/** Lines that sign the serving certificate of a host's kubelet, even if the old one is still valid, and wait until the kubelet uses it. */
export function servingLines(host: PlannedHost): string[] {
  const { name, address, sshAddress = "", addresses = [] } = host;
  const known = [address, ...(parseAddress(sshAddress) === undefined ? [] : [sshAddress]), ...addresses];
  const own = [`DNS:${name}`, ...known.map((item) => `IPAddress:${asOpenssl(item)}`)];
  const problem = `the kubelet of ${name} asks for a certificate for $foreign, which is not its own; look into ${address}, or, where a cloud gave it that address, add it to quorum:controlPlane.hosts.${name}.addresses`;
  return [
    putFile(`${namesDirectory}/${name}`, "644", lines(...own)),
    putFile(signer, "755", shellText("hosts/sign-kubelets.sh", { names: namesDirectory })),
    `serves() { openssl s_client -connect ${address}:10250 -CAfile ${pki}/ca.crt -verify_ip ${address} -verify_return_error </dev/null >/dev/null 2>&1; }`,
    "sightings=0",
    `secured() { foreign=$(${signer} | sed -n 's/^${name} //p' | tail -n 1); if [ -z "$foreign" ]; then sightings=0; serves; else sightings=$((sightings + 1)); [ $sightings -ge ${foreignSightings} ]; fi; }`,
    `wait_for ${nodeSeconds} secured || fail "the kubelet of ${name} (${address}) has no certificate of this cluster after ${nodeSeconds} s; check 'kubectl get csr'"`,
    // With a valid certificate it continues until that expires.
    `[ -z "$foreign" ] || { serves || fail "${problem}"; echo "${problem}" >&2; }`,
  ];
}

/** Lines that make the first host sign CSRs automatically from now on: a year may pass between two runs of `up`. */
export function signingLines({ first }: ControlPlanePlan, host: PlannedHost): string[] {
  if (host.name !== first.name) return [];
  const file = (kind: string, ...text: string[]) =>
    putFile(`/etc/systemd/system/${unit}.${kind}`, "644", lines(...text));
  const what = "Description=Signs the serving certificates that kubelets ask for";
  return [
    file("service", "[Unit]", what, "[Service]", "Type=oneshot", "Environment=HOME=/root", `ExecStart=${signer}`),
    file(
      "timer",
      ...["[Unit]", what],
      ...["[Timer]", "OnBootSec=2min", "OnBootSec=5min", `OnUnitActiveSec=${everyMinutes}min`],
      ...["[Install]", "WantedBy=timers.target"],
    ),
    `{ systemctl daemon-reload && systemctl enable --quiet --now ${unit}.timer; } 2>/dev/null || echo "no systemd here: have ${signer} run every ${everyMinutes} minutes" >&2`,
  ];
}

/** An address as openssl prints it: IPv6 in full, without leading zeros. */
function asOpenssl(address: string): string {
  if (!address.includes(":")) return address;
  const [head = "", tail] = address.split("::");
  const groups = (text: string | undefined) => (text === undefined || text === "" ? [] : text.split(":"));
  const zeros = Array.from({ length: 8 - groups(head).length - groups(tail).length }, () => "0");
  const all = tail === undefined ? groups(head) : [...groups(head), ...zeros, ...groups(tail)];
  return all.map((group) => Number.parseInt(group, 16).toString(16).toUpperCase()).join(":");
}
