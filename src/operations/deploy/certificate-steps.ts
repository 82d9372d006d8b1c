import { acmeIssuer, dnsZonesOf } from "../../plan/ingress/index.ts";
import { list } from "../../plan/util/index.ts";
import { holdOrders } from "./hold-orders.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { ignoreOutage, lacksKubeconfig } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { waitForCertificates } from "./certificates.ts";

const getsCertificates = ({ stack, options }: Run): boolean =>
  acmeIssuer(stack.config().ingress) !== undefined && options.targets === undefined;

/** Runs before an Ingress can ask for a certificate. `verifyCertificates` reports the records, and any failure. */
export async function holdCertificates(run: Run): Promise<void> {
  if (!getsCertificates(run) || lacksKubeconfig(run)) return;
  await openStackCluster(run.stack)
    .then(({ kubectl, config }) => holdOrders(kubectl, config))
    .catch(ignoreOutage);
}

/** Waits for the certificates of quorum's issuer, after a deployment of the whole stack. */
export async function verifyCertificates(run: Run): Promise<void> {
  if (!getsCertificates(run)) return;
  const { config, kubectl } = await openStackCluster(run.stack);
  // The records may have been corrected during the deployment.
  const records = await holdOrders(kubectl, config);
  for (const { text } of records) run.log(`warning: ${text}`);
  const elsewhere = records.filter(({ isIssued, isInZone }) => !isIssued && !isInZone).map(({ hostname }) => hostname);
  const held = records.filter(({ isHeld }) => isHeld).map(({ hostname }) => hostname);
  const ordered = elsewhere.filter((hostname) => !held.includes(hostname));
  if (ordered.length > 0) run.log(`once DNS is right, HTTPS for ${list(ordered)} follows by itself`);
  if (held.length > 0)
    run.log(
      `no certificate is ordered for ${list(held)} yet; once DNS is right, run npx quorum up --stack ${run.stack.name} again`,
    );
  // cert-manager waits a minute for each DNS-01 record, and a name and its wildcard take turns.
  const seconds = Math.min(run.options.timeoutSeconds, dnsZonesOf(config.ingress).length > 0 ? 300 : 180);
  await waitForCertificates(kubectl, config, run.stack.name, seconds, run.log, elsewhere);
}
