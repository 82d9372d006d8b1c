import { cpSync } from "node:fs";
import { join } from "node:path";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { packageRoot } from "../../../../src/system/paths.ts";
import { internet } from "../../../e2e/support/rented/internet.ts";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { OnServers } from "../journey/on-servers.ts";
import { half, PayChain } from "../pay-chain.ts";
import { smallMesh } from "../small-sections.ts";

export const patiently = { timeout: 120_000, interval: 1000 };

/** `Internet` answers for msgd. */
export const msgd = { address: internet, port: 9997, protocol: "http" };

/** Requests come from up to two more Node.js processes in the same container. */
const resources = { cpuMillis: 10, memoryMiB: 96, memoryLimitMiB: 512 };
export const sampleService = (role: string, more: object = {}) => ({
  ...{ image: "sample", role, replicas: 1, scrape: true, resources: { ...resources } },
  ...more,
});

/** `front` calls `svca`, which calls `svcb`, which calls msgd outside the cluster. `stranger` has no calls. */
const keys = {
  "images/builds/sample": { context: "sample" },
  "services/front": sampleService("web", { calls: ["svca"] }),
  "services/stranger": sampleService("web"),
  "services/svca": sampleService("svca", {
    servicePort: 80,
    calls: [{ service: "svcb", methods: ["GET"], paths: ["/notify"] }],
  }),
  "services/svcb": sampleService("svcb", {
    servicePort: 80,
    env: { SEND_URL: `http://${msgd.address}:${msgd.port}` },
    versions: half,
  }),
  // The tests' proxies are Envoy's own release. The server must have room for 13 of them, and for rollouts.
  mesh: {
    ...smallMesh,
    build: "stock",
    proxy: { ...smallMesh.proxy, memoryMiB: 64 },
    telemetry: { samplingPercent: 100 },
  },
  "monitoring/zipkin": { enabled: true, cpuMillis: 20 },
  "monitoring/collector/gateway/cpuMillis": 10,
  "monitoring/alertmanager/groupWaitSeconds": 5,
  "monitoring/alertmanager/deadMansSwitch": { url: { secure: "unset" } },
};

/** The services of the sample app, in a mesh beside the shop. */
export class Sample extends PayChain {
  readonly fixture: OnServers;
  readonly server: RentedServer;

  constructor(fixture: OnServers, server: RentedServer) {
    super({ kubectl: (args) => fixture.shop.kubectl(args.map(shellQuote).join(" ")) });
    this.fixture = fixture;
    this.server = server;
  }

  /** Adds them to the shop's repository. Their packages are installed here, as the builds reach no registry. */
  async add(): Promise<void> {
    const { shop } = this.fixture;
    for (const name of ["package.json", "package-lock.json", "src"])
      cpSync(join(packageRoot, "app", name), join(shop.directory, "sample", name), { recursive: true });
    shop.write({
      "sample/Dockerfile":
        'FROM node:24-slim\nWORKDIR /app\nCOPY . .\nUSER 10001\nEXPOSE 8080\nENTRYPOINT ["node", "src/main.ts"]\nCMD []\n',
      "sample/.gitignore": "node_modules\n",
    });
    await shop.shell("npm ci --prefix sample --omit=dev --ignore-scripts");
    shop.edit(keys);
    await shop.typed("echo http://hooks.example.com/heartbeat | npx quorum secret set deadMansSwitch.url --stage");
  }

  /** Commits these keys of the stack file, and deploys them. */
  async up(values: Readonly<Record<string, unknown>>, code = 0): Promise<string> {
    const { shop } = this.fixture;
    shop.edit(values);
    await shop.commit();
    return shop.exits(code, "npx quorum up");
  }

  /** A field of the latest pod of a service, as an earlier one may still drain. */
  podField(service: string, path: string): Promise<string> {
    return this.fixture.shop.kubectl(
      `get pods -n apps -l app=${service} --sort-by .metadata.creationTimestamp -o 'jsonpath={.items[-1]${path}}'`,
    );
  }
}
