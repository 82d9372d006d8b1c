import { isTypedMap, stringsOf } from "../compose/compose-file.ts";
import { isLongRange, maxRange, readPorts } from "../compose/ports.ts";
import { publicImage } from "../images/builds.ts";
import { isSameImage, type Service } from "../images/built-image.ts";
import { isForPrograms } from "../images/known-images.ts";
import { escaped, isCalled, isDefaultName, lostHosts, stringsOfAll } from "../network/detected-calls.ts";
import type { App } from "./app.ts";

/** Reports what Docker's network provides, but the cluster's does not. @param answered services for whose port the user was asked */
export function reportLostConnections(app: App, answered: readonly string[]): void {
  for (const service of app.services) {
    reportNames(service, app);
    reportFixedAddresses(service, app);
    reportDockerDns(service, app);
    if (!answered.includes(service.name)) reportPorts(service, app);
  }
}

/** Each service has one hostname here. Values get it, but images and mounted files may have another. */
function reportNames(service: Service, { services, environments, storage, ports, report }: App): void {
  const { name, label, keys, hosts } = service;
  const strings = stringsOfAll(services, environments);
  const isAlias = (host: string) =>
    ![keys["container_name"], keys["hostname"]].includes(host) && !isDefaultName(host, name);
  for (const host of ports.has(name) ? hosts.filter(isAlias) : [])
    if (host.toLowerCase() !== label && !strings.some((text) => text.includes(host)))
      report(name, `its hostname is ${label}, not {}; change code that has the old one`, host);
  for (const [path, text] of Object.entries(storage.get(name)?.strings ?? {}))
    for (const [host, other] of lostHosts(text, services))
      report(name, `{} contains ${host}, whose name is ${other} here; change it in the file`, path);
}

/** A pod gets another address at each start. */
function reportFixedAddresses({ name, label, keys }: Service, { services, environments, report }: App): void {
  const networks = isTypedMap(keys["networks"]) ? Object.values(keys["networks"]).filter(isTypedMap) : [];
  for (const address of networks.flatMap((network) => stringsOf(network["ipv4_address"]))) {
    const pattern = new RegExp(`(?<![\\d.])${escaped(address)}(?!\\d)`);
    for (const other of services)
      if (other.name !== name && stringsOfAll([other], environments).some((text) => pattern.test(text)))
        report(other.name, `${label} has no fixed IP address here; replace it by ${label}, and add that to calls`);
  }
}

/** Docker's DNS server also resolves short names for programs that do not use the search domains, such as nginx. */
function reportDockerDns({ name }: Service, { storage, namespace, report }: App): void {
  for (const [path, text] of Object.entries(storage.get(name)?.strings ?? {}))
    if (text.includes("127.0.0.11"))
      report(
        name,
        `{} has Docker's DNS server 127.0.0.11; write kube-dns.kube-system.svc.cluster.local, and each service as NAME.${namespace}.svc.cluster.local`,
        path,
      );
}

function reportPorts(service: Service, { services, environments, jobs, ports, files, report }: App): void {
  const { name, label, keys } = service;
  const own = ports.get(name) ?? [];
  // A worker is restarted, and shares the image of a server.
  const isWorker =
    /always|unless-stopped/.test(stringsOf(keys["restart"]).join()) &&
    services.some((other) => ports.has(other.name) && isSameImage(other.keys, keys));
  if (!jobs.has(name) && own.length === 0 && !isWorker)
    report(
      name,
      "no port is known; if it listens: set port, and expose or the calls of its clients; if it runs once and ends: move it to quorum:jobs",
    );
  for (const port of stringsOf(keys["ports"]).filter(isLongRange))
    report(name, `only the first ${maxRange} ports of {} are open; add others to ports and expose`, port);
  // A port on loopback, or one that Docker chooses, is for a proxy or a browser on the machine.
  const isClosed =
    readPorts(keys["ports"], undefined).length > 0 && own.every(({ published }) => published === undefined);
  const fronts = services.filter((other) => ports.get(other.name)?.[0]?.published !== undefined);
  if (isClosed && !isForPrograms(publicImage(keys, files)) && !isCalled(service, fronts, environments))
    report(
      name,
      `Compose gives others no fixed port for it, so only npx quorum open ${label} reaches it; for users: expose: { port: ${own[0]?.number ?? 80} } or ingress`,
    );
}
