import { podGraceSeconds } from "../enums/index.ts";
import { serviceVariables } from "./environment-checks.ts";
import { planTermination } from "./termination.ts";

type Strings = Readonly<Record<string, string>>;

/** What a service gets unless its settings say otherwise, and what can be assumed about its image. */
export interface ServiceDefaults {
  /** Whether the image's protocol and ports are known without looking it up in data/known-images.yaml. */
  readonly isKnown: boolean;
  /** Main port. */
  readonly port: number | undefined;
  /** Number of pods without volumes. */
  readonly replicas: number;
  /** Whether the pods of a StatefulSet form a cluster: they connect to each other, and need their own name. */
  readonly formsCluster: boolean;
  /** Whether Prometheus scrapes it if it serves HTTP. */
  readonly scrape: boolean;
  /** Undefined: the probes open a connection. */
  readonly probePaths: { readonly ready: string; readonly alive: string } | undefined;
  /** Whether HTTP probes send the hostname of external requests, as a server may reject requests for the pod's address. */
  readonly probesSendHostname: boolean;
  readonly startupSeconds: number;
  /** Undefined: those of any container. */
  readonly limits: { readonly memoryMiB: number; readonly ephemeralMiB: number } | undefined;
  readonly writable: readonly string[];
  /** Whether the image is made for the user ID that pods run as; others need a home, a group and capabilities to work with it. */
  readonly knowsUser: boolean;
  /** Labels of the pods and the Service. */
  readonly labels: Strings;
  readonly variables: (process: ServiceProcess) => Strings;
  /** Variables that `env` must not set, with the key that does. */
  readonly reservedVariables: Strings;
}

interface ServiceProcess {
  readonly serviceName: string;
  readonly version?: string | undefined;
  readonly gracePeriodSeconds?: number | undefined;
}

/** Most images are made to run alone. Their memory and disk usage is unknown, and they may need minutes to start. */
const anyImage: ServiceDefaults = {
  isKnown: false,
  port: undefined,
  replicas: 1,
  formsCluster: true,
  scrape: false,
  probePaths: undefined,
  probesSendHostname: true,
  startupSeconds: 300,
  limits: { memoryMiB: 1024, ephemeralMiB: 2048 },
  writable: ["/"],
  knowsUser: false,
  labels: {},
  variables: () => ({}),
  reservedVariables: {},
};

const sampleApp = (role: string): ServiceDefaults => ({
  isKnown: true,
  port: 8080,
  replicas: 2,
  formsCluster: false,
  scrape: true,
  probePaths: { ready: "/health", alive: "/api/job/alive/check" },
  probesSendHostname: false,
  startupSeconds: 60,
  limits: undefined,
  writable: [],
  knowsUser: true,
  // Dashboards group services by it.
  labels: { instancetype: role },
  variables: ({ serviceName, version, gracePeriodSeconds = podGraceSeconds }) => {
    const { drainSeconds, finishSeconds } = planTermination(gracePeriodSeconds);
    return {
      ROLE: role,
      APP_NAME: serviceName,
      ...(version !== undefined && { VERSION: version }),
      SHUTDOWN_DELAY_SECONDS: String(drainSeconds),
      SHUTDOWN_TIMEOUT_SECONDS: String(finishSeconds),
    };
  },
  reservedVariables: serviceVariables,
});

/** The defaults of a service: with a `role`, its image follows the conventions of the sample app. */
export function serviceDefaults({ role }: { readonly role?: string | undefined }): ServiceDefaults {
  return role === undefined ? anyImage : sampleApp(role);
}
