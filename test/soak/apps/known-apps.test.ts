import { afterAll, beforeAll, expect, it } from "vitest";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { expectRestricted, inPod, losePods } from "../../e2e/support/official-images/in-pod.ts";

const stack = new OwnStack("known");
const members = [0, 1, 2].map((ordinal) => `rabbit@broker-${ordinal}.broker-peers`);

beforeAll(async () => {
  await ensureOfficialImages(["redis", "nginx", "rabbitmq"], console.log);
  await stack.up({
    images: { ...stack.images, digests: "allowed" },
    services: {
      cache: {
        image: "redis:7",
        resources: { cpuMillis: 10 },
        args: ["--appendonly", "yes", "--maxmemory", "50mb"],
        volumes: { data: { mountPath: "/data", storageGiB: 1 } },
      },
      site: {
        image: "nginx:1.22",
        resources: { cpuMillis: 10 },
        config: {
          "/etc/nginx/conf.d/default.conf": 'server { listen 80; location / { return 200 "as configured"; } }',
        },
      },
      broker: {
        image: "rabbitmq:3",
        kind: "StatefulSet",
        replicas: 3,
        port: 5672,
        ports: { amqp: 5672, management: 15672 },
        env: { RABBITMQ_NODENAME: "rabbit@$(POD_NAME).broker-peers", RABBITMQ_USE_LONGNAME: true },
        secrets: {
          generated: { RABBITMQ_ERLANG_COOKIE: "broker/cookie", RABBITMQ_DEFAULT_PASS: "broker/password" },
        },
        volumes: { data: { mountPath: "/var/lib/rabbitmq", storageGiB: 1 } },
        config: {
          "/etc/rabbitmq/conf.d/90-peers.conf": members
            .map((name, index) => `cluster_formation.classic_config.nodes.${index + 1} = ${name}\n`)
            .join(""),
        },
      },
    },
    security: { generatedSecrets: { broker: { keys: ["cookie", "password"] } } },
  });
}, 1_200_000);
afterAll(() => stack.down(), 240_000);

it("the namespace stays restricted", () => expectRestricted(stack));

it("Redis keeps its data when its pod is lost", async () => {
  expect(await inPod(stack, "cache", "redis-cli set greeting hello")).toBe("OK");
  await losePods(stack, "cache");
  expect(await inPod(stack, "cache", "redis-cli get greeting")).toBe("hello");
});

it("nginx serves with the stack's configuration file, on port 80", async () => {
  expect(await inPod(stack, "site", "curl -s http://localhost/")).toBe("as configured");
});

it("RabbitMQ's three members find each other, and keep a message when all of them are lost", async () => {
  const running = () => inPod(stack, "broker", "rabbitmqctl --silent cluster_status --formatter json");
  const together = async () => {
    const { running_nodes: nodes } = JSON.parse(await running()) as { running_nodes: string[] };
    return nodes.length === 3 ? nodes.sort() : undefined;
  };
  expect(await eventually("three members", 180, together)).toEqual(members);
  const admin = (line: string, ordinal = 0) =>
    inPod(stack, "broker", `rabbitmqadmin -u guest -p "$RABBITMQ_DEFAULT_PASS" ${line}`, ordinal);
  await admin(`declare queue name=orders durable=true arguments='{"x-queue-type":"quorum"}'`);
  await admin(`publish routing_key=orders payload=first properties='{"delivery_mode":2}'`);
  await losePods(stack, "broker");
  await eventually("three members again", 180, together);
  expect(await admin("get queue=orders ackmode=ack_requeue_false", 2)).toContain("first");
});
