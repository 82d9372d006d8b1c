import { existingHosts, stopHost } from "../../src/local/hosts.ts";
import { binaryPath } from "../../src/local/toolchain/index.ts";
import { clusterRegistry } from "../../src/plan/images/index.ts";
import { mapValues } from "../../src/plan/util/index.ts";
import { socketDirOf } from "../../src/system/paths.ts";
import { succeed } from "../../test/e2e/support/quorum.ts";
import { Internet } from "../../test/e2e/support/rented/internet.ts";
import { earlierArchive } from "../../test/support/package-archive.ts";
import { describeUse, platformUse, podUse } from "../../test/soak/support/pod-use.ts";
import { fromGuide, SmallShop, smallServer } from "../../test/e2e/support/rented/small-shop.ts";
import { changedLine, type Project, unchangedTrials } from "./everyday-trials.ts";
import { behindSlowLine } from "./far-server.ts";
import { type PackageOptions, timed } from "./measure.ts";
import type { Row } from "./table.ts";
import { runTrials } from "./trials.ts";
import { fromSharing, stagingSecrets } from "../../test/e2e/support/rented/sharing-guide.ts";

/** The worker has the same image, and without a check of its own, each rollout would wait until it has run for 10 s. */
const healthChecks = { "services/web/probes": "/", "services/worker/probes": { command: ["true"] } };

/** From a bare server to HTTPS, everyday commands from near and far, what the platform then requests and uses, and a further stack. */
export async function benchServer({ rounds = 3, base, log }: PackageOptions): Promise<Row[]> {
  const [internet, server, shop] = [new Internet(), smallServer(1), new SmallShop()];
  const stopped = existingHosts();
  const project = projectOf(shop);
  const deploy = async (text: string): Promise<void> => {
    await project.quorum("up");
    await project.expectPage(text);
  };
  const deployKeys = async (keys: Readonly<Record<string, unknown>>): Promise<void> => {
    shop.edit(keys);
    await shop.release("new settings");
    await deploy("new settings");
  };
  try {
    for (const name of stopped) await stopHost(name);
    await shop.create(base === undefined ? undefined : await earlierArchive(base));
    await internet.start();
    await internet.startAccounts();
    await server.create();
    internet.setRecords({ "shop.example.com": [server.address], "staging.example.com": [server.address] });
    log("init and the first up");
    const init = await timed(() => shop.typed(`${fromGuide("quorum init")} --env-file .env`));
    await shop.adaptStack();
    const first = await timed(() => deploy("first"));
    const onTrial = { ...(await changedLine(shop, project)), title: "up of a changed line without health checks" };
    const unchecked = await runTrials([onTrial], { rounds, log });
    log("adding health checks");
    await deployKeys(healthChecks);
    const changed = await changedLine(shop, project);
    const checked = await runTrials([changed], { rounds, log });
    const far = await behindSlowLine(server, (line) =>
      runTrials([changed, ...unchangedTrials(shop, project)], { rounds, log, line }),
    );
    await shop.kubectl("delete -n apps deployment web-by-hand worker-by-hand");
    // Staging is compared with the first deployment, which had none.
    await deployKeys(mapValues(healthChecks, () => undefined));
    log("the use of the pods");
    const pods = await podUse(shop, 60);
    return [
      { measurement: "init --host", seconds: init },
      { measurement: "the first up, until HTTPS answers", seconds: first },
      ...unchecked,
      ...checked,
      ...far,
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

function projectOf(shop: SmallShop): Project {
  const kubectl = `${binaryPath("kubernetes", "kubectl")} --kubeconfig .quorum/prod.kubeconfig`;
  const { pod, port, host } = clusterRegistry;
  return {
    ...{ kubectl: `${kubectl} -n apps`, deployments: ["web", "worker"], context: "app" },
    registry: { push: `127.0.0.1:${port}`, pull: host },
    connect: `export DOCKER_HOST=unix://${socketDirOf(shop.directory)}/docker.sock
exec 3< <(exec ${kubectl} port-forward -n registry pod/${pod} ${port} 2>&1)
trap "kill $!" EXIT
read -r <&3`,
    change: (text) => shop.release(text),
    quorum: (command) => shop.typed(`npx quorum ${command} --stack prod`),
    expectPage: async (text) => {
      const page = await shop.curl("https://shop.example.com");
      if (page !== text) throw new Error(`the app answers "${page}" instead of "${text}"`);
    },
  };
}
