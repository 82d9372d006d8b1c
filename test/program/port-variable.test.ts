import { expect, it } from "vitest";
import { parseConfig, type ParseOptions } from "../../src/config/parse.ts";
import { translateText } from "../import/translate-text.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";

const base = {
  ...({ edition: 4 } as object),
  images: { registry: "registry.example.com/team", digests: "allowed" },
  monitoring: { alertmanager: { unattended: true } },
  controlPlane: { mode: "existing", context: "my-cluster" },
};
const postgres = { image: "postgres:18", env: { PGPORT: 5433 } };

function parsed(db: object, options?: ParseOptions): [port: number | undefined, ...warnings: string[]] {
  const { services, warnings } = parseConfig({ ...base, services: { db } }, options);
  return [services["db"]?.port, ...warnings.filter((warning) => / port /.test(warning))];
}

it("PGPORT gives the same objects as that port: Service, probes, policies, backups and exporter", async () => {
  const objects = async (more: object): Promise<string[]> => {
    const volumes = { data: { mountPath: "/var/lib/postgresql", storageGiB: 1, backup: true } };
    const services = { db: { ...postgres, volumes, ...more }, web: { image: "nginx:1.29", calls: ["db"] } };
    const backup = { repository: "s3:https://s3.example.com/shop", password: "example" };
    return objectsOf(await runProgram({ ...base, services, backup }))
      .map((object) => JSON.stringify(object))
      .sort();
  };
  const found = await objects({});
  expect(found.filter((text) => /\b5432\b/.test(text))).toEqual([]);
  expect(found).toEqual(await objects({ port: 5433 }));
  // The dump connects to the Service, and the drill to a server in its own pod.
  const ports = (await objects({ servicePort: 5432 })).join().match(/(?<="DATABASE_PORT","value":")\d+/g);
  expect(ports).toEqual(["5432", "5433"]);
});

it.each([
  ["postgis/postgis:18-3.6", "PGPORT=5433", 5433],
  ["mysql:9", "MYSQL_TCP_PORT=3307", 3307],
  ["mariadb:11", "MYSQL_PORT=3307", 3306],
  ["rabbitmq:4", "RABBITMQ_NODE_PORT=5673", 5673],
  ["ghost:6", "server__port=2369", 2369],
  ["elasticsearch:9.1.0", "http.port=9201", 9201],
  ["mattermost/mattermost-team-edition:10", "MM_SERVICESETTINGS_LISTENADDRESS=:8000", 8000],
  ["apache/kafka:4.1.0", "KAFKA_LISTENERS=CONTROLLER://:9093,PLAINTEXT://:19092", 19092],
  ["apache/kafka:4.1.0", "KAFKA_LISTENERS=INNER://:19092,PLAINTEXT://:9092", 9092],
  ["nginx:1.29", "PGPORT=5433", 80],
])("%s with %s has port %i, written or imported", (image, variable, port) => {
  expect(parsed({ image, env: [variable] })).toEqual([port]);
  const { sections } = translateText(JSON.stringify({ services: { db: { image, environment: [variable] } } }));
  const { db } = sections["services"] as { db: object };
  expect(parsed({ ...db, secrets: {} })).toEqual([port]);
});

it("an import takes the variable from a Dockerfile, also if the usual port is published", () => {
  const files = { Dockerfile: "FROM postgres:18\nENV PGPORT=5433\n" };
  const { sections } = translateText("services: { db: { build: ., ports: ['5432:5432'] } }", files);
  expect(sections).toMatchObject({ services: { db: { port: 5433 } } });
});

it.each<[object, number | undefined, ...string[]]>([
  [{ port: 5432 }, 5432, "has port 5432, but with its PGPORT the server listens on 5433"],
  [{ ports: { sql: 5432 } }, 5432, "set port: 5433"],
  [{ port: 5433 }, 5433],
  [{ ports: [] }, undefined],
  [{ args: ["-c", "port=5432"] }, 5432],
  [{ config: { "postgresql.conf": "# port = 1\nport = 5432\n" } }, 5432],
  [{ env: {}, container: { env: [{ name: "PGPORT", value: "5434" }] } }, 5434],
  [{ env: {}, secrets: { env: { PGPORT: "5433" } } }, 5432, "set port to the value of PGPORT"],
])("PGPORT with %j gives %s", (keys, port, ...warnings) => {
  expect(parsed({ ...postgres, ...keys })).toEqual([port, ...warnings.map((text) => expect.stringContaining(text))]);
});

it("a secret gives the same port and warning with and without its value", () => {
  const options = { secretSections: ["services"], encrypted: [["services", "db", "env", "PGPORT"]] };
  const withValue = (PGPORT: string) => parsed({ ...postgres, env: { PGPORT } }, options);
  expect(withValue("5433")).toEqual(withValue("unset:services.db.env.PGPORT"));
});
