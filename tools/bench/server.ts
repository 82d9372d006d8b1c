import { existingHosts, stopHost } from "../../src/local/hosts.ts";
import { mapValues } from "../../src/plan/util/index.ts";
import { succeed } from "../../test/e2e/support/quorum.ts";
import { Internet } from "../../test/e2e/support/rented/internet.ts";
import { describeUse, platformUse, podUse } from "../../test/soak/support/pod-use.ts";
import { fromGuide, SmallShop, smallServer } from "../../test/e2e/support/rented/small-shop.ts";
import { type BenchOptions, median, timed } from "./measure.ts";
import { type Row, spread } from "./table.ts";
import { fromSharing, stagingSecrets } from "../../test/e2e/support/rented/sharing-guide.ts";

/** The worker has the same image, and without a check of its own, each rollout would wait until it has run for 10 s. */
const healthChecks = { "services/web/probes": "/", "services/worker/probes": { command: ["true"] } };

/** From a bare server to HTTPS, deployments of one changed line, what the platform then requests and uses, and a further stack. */
export async function benchServer({ rounds = 3, log }: BenchOptions): Promise<Row[]> {
  const [internet, server, shop] = [new Internet(), smallServer(1), new SmallShop()];
  const stopped = existingHosts();
  const deploy = async (text: string): Promise<void> => {
    await shop.typed(fromGuide("quorum up"));
    const page = await shop.curl("https://shop.example.com");
    if (page !== text) throw new Error(`the app answers "${page}" instead of "${text}"`);
  };
  const deployKeys = async (keys: Readonly<Record<string, unknown>>): Promise<void> => {
    shop.edit(keys);
    await shop.release("new settings");
    await deploy("new settings");
  };
  const compareChanges = async (variant: string): Promise<Row[]> => {
    const [changes, restarts]: [number[], number[]] = [[], []];
    for (let round = 1; round <= rounds; round++) {
      const text = `change ${round} of ${rounds}, ${variant}`;
      log(text);
      await shop.release(text);
      changes.push(await timed(() => deploy(text)));
      restarts.push(await timed(() => restartPods(shop)));
    }
    const ratio = (median(restarts) ?? NaN) / (median(changes) ?? NaN);
    return [
      spread(`up of one changed line, ${variant}`, changes),
      { ...spread(`kubectl rollout restart, ${variant}`, restarts), ratio },
    ];
  };
  try {
    for (const name of stopped) await stopHost(name);
    await shop.create();
    await internet.start();
    await internet.startAccounts();
    await server.create();
    internet.setRecords({ "shop.example.com": [server.address], "staging.example.com": [server.address] });
    log("init and the first up");
    const init = await timed(() => shop.typed(`${fromGuide("quorum init")} --env-file .env`));
    await shop.adaptStack();
    const first = await timed(() => deploy("first"));
    const unchecked = await compareChanges("without health checks");
    log("adding health checks");
    await deployKeys(healthChecks);
    const checked = await compareChanges("with health checks");
    // Staging is compared with the first deployment, which had none.
    await deployKeys(mapValues(healthChecks, () => undefined));
    log("the use of the pods");
    const pods = await podUse(shop, 60);
    return [
      { measurement: "init --host", seconds: init },
      { measurement: "the first up, until HTTPS answers", seconds: first },
      ...unchecked,
      ...checked,
      ...[...pods, { name: "the platform", ...platformUse(pods) }].map((pod) => ({
        measurement: pod.name,
        remark: describeUse(pod),
      })),
      ...(await addStaging(shop, first)),
    ];
  } finally {
    await shop.discard();
    await server.remove();
    await internet.stop();
    if (stopped.length > 0) await succeed(["start"]);
  }
}

/** The time and the pods that a tenant adds. @param first the seconds of the same app's first deployment as the owner */
async function addStaging(shop: SmallShop, first: number): Promise<Row[]> {
  shop.write({ "../staging.env": stagingSecrets });
  const written = await timed(() => shop.typed(fromSharing("new staging")));
  const deployed = await timed(async () => {
    await shop.typed(fromSharing("staging.env"));
    await shop.curl("https://staging.example.com");
  });
  const pods = await podUse(shop, 60);
  return [
    { measurement: "new staging --from prod", seconds: written },
    { measurement: "the first up of staging, until HTTPS answers", seconds: deployed, ratio: deployed / first },
    {
      measurement: "staging beside its app",
      remark: describeUse(platformUse(pods.filter(({ namespace }) => namespace.includes("staging")))),
    },
    { measurement: "the platform with staging", remark: describeUse(platformUse(pods)) },
  ];
}

/** What Kubernetes itself needs for such a deployment. */
async function restartPods(shop: SmallShop): Promise<void> {
  for (const verb of ["restart", "status"]) await shop.kubectl(`rollout ${verb} -n apps deploy/web deploy/worker`);
}
