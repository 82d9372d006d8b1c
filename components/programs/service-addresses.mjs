// Runs in the cluster: copies the addresses in a Service's annotation into its status, which no manifest can set.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { caller } from "./generate-secrets.mjs";

function accepted({ status, body }) {
  if (status === 200) return body;
  throw new Error(`status ${status}: ${body?.message ?? "no reason given"}`);
}

const published = (service) => (service.status?.loadBalancer?.ingress ?? []).map(({ ip }) => ip).join();

/** @returns the addresses, if the status had others */
export async function publishAddresses(url, call) {
  const service = accepted(await call("GET", url));
  const addresses = service.metadata.annotations?.["quorum.dev/addresses"];
  if (!addresses || addresses === published(service)) return undefined;
  const ingress = addresses.split(",").map((ip) => ({ ip, ipMode: "VIP" }));
  accepted(await call("PUT", `${url}/status`, { ...service, status: { loadBalancer: { ingress } } }));
  return addresses;
}

export async function hasAddresses(url, call) {
  return published(accepted(await call("GET", url))) !== "";
}

// With the argument `wait`, it changes nothing, and ends once the Service has addresses.
if (import.meta.main) {
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT_HTTPS: port, NAMESPACE, SERVICE } = process.env;
  const url = `https://${host.includes(":") ? `[${host}]` : host}:${port}/api/v1/namespaces/${NAMESPACE}/services/${SERVICE}`;
  // The first process of a container ignores signals without a handler.
  process.on("SIGTERM", () => process.exit());
  for (;;) {
    try {
      // The kubelet renews the token.
      const call = caller(readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8"));
      if (process.argv[2] === "wait") {
        if (await hasAddresses(url, call)) break;
        console.log(`the Service ${SERVICE} has no addresses yet; see the log of the Deployment ${SERVICE}`);
      } else {
        const addresses = await publishAddresses(url, call);
        if (addresses !== undefined) console.log(`the Service ${SERVICE} now has the addresses ${addresses}`);
      }
    } catch (error) {
      console.error(`a request for the Service ${SERVICE} failed: ${error.cause?.message ?? error.message}`);
    }
    await sleep(5000);
  }
}
