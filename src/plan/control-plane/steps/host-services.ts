import { hostDirectory, type KubeadmSettings, type PlannedHost, type StepContext } from "../layout/index.ts";
import { lines, putFile } from "../../util/index.ts";
import { clusterRegistry, clusterRegistryAddress } from "../../images/index.ts";

const needrestart = "/etc/needrestart/conf.d";

/**
 * Lines that enable containerd and the kubelet at boot, as RPM packages follow the system's preset, and that exclude
 * both from needrestart: after an apt run it would restart a kubelet that is newer than its API servers.
 */
export function serviceLines({ local }: Pick<KubeadmSettings, "local">, { name }: PlannedHost): string[] {
  return [
    `for unit in containerd kubelet; do systemctl enable --quiet $unit 2>/dev/null || echo "$unit could not be enabled on ${name}: have it start at boot" >&2; done`,
    ...(local
      ? []
      : [
          `if [ -d ${needrestart} ]; then`,
          putFile(
            `${needrestart}/50-quorum.conf`,
            "644",
            `$nrconf{override_rc}{qr(^(kubelet|containerd)\\.service$)} = 0;`,
          ),
          `fi`,
        ]),
  ];
}

const proxyFile = "/etc/systemd/system/containerd.service.d/50-quorum-proxy.conf";
/** The settings that containerd last started with, so that an interrupted run restarts it again. */
const applied = `${hostDirectory}/proxy.applied`;
/** Timeout for a restart of containerd, in seconds; containers keep running. */
const restartSeconds = 60;

/**
 * Lines that configure the proxy only for containerd, which pulls the images. It has no list of hosts: each new one
 * would restart every containerd.
 */
export function proxyLines({ settings, mirror }: StepContext, { name, address }: PlannedHost): string[] {
  const { proxy, network, local } = settings;
  if (local) return [];
  const restart = `systemctl daemon-reload; systemctl restart containerd; wait_for ${restartSeconds} ctr version >/dev/null 2>&1 || fail "containerd of ${name} does not restart with its changed proxy; check 'journalctl -u containerd' on ${address}"`;
  if (proxy === undefined) return [`if [ -e ${applied} ]; then rm -f ${proxyFile}; ${restart}; rm -f ${applied}; fi`];
  const registry = mirror === undefined ? [] : [mirror.replace(/[:/].*$/, "")];
  const direct = [
    "localhost",
    "127.0.0.1",
    network.podSubnet,
    network.serviceSubnet,
    ...registry,
    ...(proxy.noProxy ?? []),
  ];
  const values = { HTTP_PROXY: proxy.http, HTTPS_PROXY: proxy.https, NO_PROXY: [...new Set(direct)].join(",") };
  const unit = lines(
    "[Service]",
    // systemd replaces specifiers, which start with %.
    ...Object.entries(values).flatMap(([key, value]) =>
      value === undefined ? [] : [`Environment="${key}=${value.replaceAll("%", "%%")}"`],
    ),
  );
  return [
    putFile(proxyFile, "644", unit),
    `cmp -s ${proxyFile} ${applied} || { : > ${applied}; ${restart}; cp ${proxyFile} ${applied}; }`,
  ];
}

const registryHosts = "/etc/containerd/certs.d";

/** Lines that give containerd the address of the cluster's registry. It reads the file at each pull, so it needs no restart. */
export function registryLines({ hasRegistry, network }: KubeadmSettings, { name, address }: PlannedHost): string[] {
  if (hasRegistry !== true) return [];
  const url = `http://${clusterRegistryAddress(network.serviceSubnet)}:${clusterRegistry.port}`;
  // containerd 1.6 rejects a file without a table of hosts.
  const text = lines(`server = "${url}"`, `[host."${url}"]`, `  capabilities = ["pull", "resolve"]`);
  return [
    `{ cat /etc/containerd/config.toml || true; containerd config dump || true; } 2>/dev/null | grep '^ *config_path *=.*${registryHosts}' >/dev/null || fail "containerd of ${name} does not read ${registryHosts}, so it would not find the built images; set the registry's config_path to that directory in /etc/containerd/config.toml on ${address} and restart containerd, or set quorum:images.registry"`,
    putFile(`${registryHosts}/${clusterRegistry.host}/hosts.toml`, "644", text),
  ];
}

/** Lines that run a script before the kubelet at each boot, and `SCRIPT watch` until after the containers have stopped. */
export function watchUnitLines(unit: string, description: string, script: string): string[] {
  const text = lines(
    "[Unit]",
    `Description=${description}`,
    "After=network.target nftables.service",
    "Before=containerd.service kubelet.service",
    "StartLimitIntervalSec=0",
    "[Service]",
    // SELinux does not let systemd itself execute a file in /etc.
    `ExecStartPre=/bin/sh ${script}`,
    `ExecStart=/bin/sh ${script} watch`,
    "Restart=always",
    "RestartSec=2",
    "[Install]",
    "WantedBy=multi-user.target",
  );
  return [
    putFile(`/etc/systemd/system/${unit}.service`, "644", text),
    // A restart would interrupt the tunnel. The running service calls the new script when it has something to restore.
    `{ systemctl daemon-reload && systemctl enable --quiet --now ${unit}; } >&2 || fail "systemd cannot start ${unit}; check 'journalctl -u ${unit}' on that host"`,
  ];
}
