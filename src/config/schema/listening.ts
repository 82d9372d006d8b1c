import { z } from "zod";
import {
  alsoWrittenAs,
  choice,
  flag,
  forms,
  integer,
  list,
  mapping,
  named,
  orPlaceholder,
  text,
  words,
} from "./shapes.ts";

const portNumber = integer(1, 65535, 80);
/** A valid port name in Kubernetes. */
const portName = text(
  "the name of a port: at most 15 lower-case letters, digits and hyphens, with a letter among them",
  "metrics",
  /^(?=[0-9-]*[a-z])[a-z0-9]+(-[a-z0-9]+)*$/,
  15,
);
const transport = choice(["TCP", "UDP"]);

const numberedPort = portNumber.transform((port) => ({ port, protocol: "TCP" as const }));
const portWithTransport = text("a port, optionally with /UDP or /TCP", "53/UDP", /^\d{1,5}(\/(UDP|TCP))?$/).transform(
  (written) => {
    const [port, protocol = "TCP"] = written.split("/");
    return { port: Number(port), protocol: protocol as "TCP" | "UDP" };
  },
);
const port = forms(
  [
    numberedPort,
    portWithTransport,
    mapping({
      port: portNumber.describe("Number of the port."),
      protocol: transport.default("TCP").describe("Protocol of the port."),
    }),
  ],
  (value, [number, written, long]) => (typeof value === "number" ? number : typeof value === "string" ? written : long),
);

/** Additional ports for clients outside the cluster, each with its target port in the container. */
export const exposedPorts = list(
  forms(
    [
      numberedPort.transform(({ port, protocol }) => ({ port, targetPort: port, protocol })),
      portWithTransport.transform(({ port, protocol }) => ({ port, targetPort: port, protocol })),
      mapping({
        port: portNumber.describe("Port outside the cluster."),
        targetPort: portNumber.optional().describe("Port of the container. Default: the same number."),
        protocol: transport.default("TCP").describe("Protocol of the port."),
      }).transform(({ port, targetPort = port, protocol }) => ({ port, targetPort, protocol })),
    ],
    (value, [number, written, long]) =>
      typeof value === "number" ? number : typeof value === "string" ? written : long,
  ),
  "ports",
);

/** As in the ports of a container or of a Service. */
const namedPort = (key: string) =>
  mapping({
    name: portName.optional().describe("Name of the port. Default: port- and its number."),
    [key]: portNumber.describe("Number of the port."),
    protocol: transport.optional().describe("Protocol of the port."),
  });
/** Ports by their names, or an empty list for none. */
const ports = alsoWrittenAs(
  forms(
    [
      named(portName, port, "ports: name to number"),
      z.tuple([], { error: "a mapping of ports, or [] for none; write ports: { http: 80 }" }),
    ],
    (value, [byName, none]) => (Array.isArray(value) ? none : byName),
  ),
  { forms: [z.array(z.union([portNumber, ...["port", "containerPort"].map(namedPort)]))] },
);

const path = (example: string) => text("a path that begins with /", example, orPlaceholder(/^\/[^\s]*$/));

const detailedProbes = mapping({
  path: path("/healthz").optional().describe("Short form of readinessPath."),
  readinessPath: path("/health")
    .optional()
    .describe(
      "HTTP path of the readiness probe. Not for protocol tcp and udp. Default: a TCP connection; with role, /health.",
    ),
  livenessPath: path("/api/job/alive/check")
    .optional()
    .describe(
      "HTTP path of the liveness probe. Not for protocol tcp and udp. Default: a TCP connection; with role and without readinessPath, /api/job/alive/check.",
    ),
  port: forms([portNumber, portName], (value, [number, name]) => (typeof value === "string" ? name : number))
    .optional()
    .describe("Port of the probes: a number, or a name of `ports`. Default: the main port."),
  scheme: choice(["HTTP", "HTTPS"]).optional().describe("Protocol of HTTP probes."),
  command: words()
    .min(1, { error: "at least one argument; remove it to probe a port" })
    .optional()
    .describe("Command in the container, instead of a path; exit code 0 means healthy."),
  grpc: flag().optional().describe("Whether to use the gRPC health service."),
  periodSeconds: integer(1, 300, 5).default(5).describe("Interval of the probes."),
  timeoutSeconds: integer(1, 300, 1).optional().describe("Timeout of a probe. Default: 1; 10 for a command."),
  startupSeconds: integer(1, 3600, 60)
    .optional()
    .describe("Time for the container to start (startup probe); `up` waits that long. Default: 300; with role 60."),
});

const probes = forms(
  [
    text("a path that begins with /, or grpc", "/healthz", orPlaceholder(/^(grpc|\/[^\s]*)$/)).transform((written) =>
      written === "grpc" ? { grpc: true } : { path: written },
    ),
    z.literal(false, { error: "false, a path, grpc or a mapping; write one of them" }),
    detailedProbes,
  ],
  (value, [short, none, long]) => (typeof value === "string" ? short : typeof value === "boolean" ? none : long),
);

const scrape = forms(
  [
    flag().transform((wanted): Scrape => ({ enabled: wanted })),
    path("/metrics").transform((written): Scrape => ({ enabled: true, path: written })),
    mapping({
      path: path("/metrics").optional().describe("Path of the metrics."),
      port: portNumber.optional().describe("Port of the metrics. Default: the main port."),
    }).transform((at): Scrape => ({
      enabled: true,
      ...at,
    })),
  ],
  (value, [whether, short, long]) =>
    typeof value === "string" ? short : typeof value === "object" && value !== null ? long : whether,
);

/** Whether it is scraped, with path and port. */
export interface Scrape {
  readonly enabled: boolean;
  readonly path?: string | undefined;
  readonly port?: number | undefined;
}

/** Ports and probes of a service. */
export const listeningKeys = {
  port: portNumber
    .optional()
    .describe(
      "Main port of the container, for expose, probes and metrics. Required with several ports, from edition 6 on. Default: the one of ports, or that of a known image; with role 8080; otherwise the service has no port.",
    ),
  ports: ports
    .optional()
    .describe(
      "All ports for other services, by name: `{ amqp: 5672, dns: 53/UDP }`, or `[]` for none. In a mesh, a name that starts with http, http2, grpc or tcp declares the protocol.",
    ),
  probes: probes
    .optional()
    .describe(
      "Probes of the container: a path, `grpc`, `false` for none, or a mapping. Default: a TCP connection to the port.",
    ),
  scrape: scrape
    .optional()
    .describe(
      "Whether Prometheus scrapes it; also a path, or a mapping with path and port. Default: false; true with role, except for protocol tcp, udp and grpc. An explicit false also turns off [the exporters of sites and databases](docs/monitoring/sites-and-databases.md).",
    ),
};
