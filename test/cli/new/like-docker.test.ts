import { expect, it } from "vitest";
import { valueAt } from "../../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const Dockerfile = "FROM scratch\nWORKDIR /srv\nCOPY . .\n";
const web = { build: ".", ports: ["80:4000"] };

function converted(compose: object, files: Readonly<Record<string, string>> = {}, stack = "dev") {
  const { sections, said } = imported({ Dockerfile, "compose.yaml": JSON.stringify(compose), ...files }, ".", stack);
  return { web: valueAt(sections, ["services", "web"]) as Record<string, unknown>, said };
}

it.each([
  ["dev", web, [80, 443], "as in Docker, web can connect to ports 80 and 443"],
  ["dev", { ...web, networks: ["closed", "open"] }, [80, 443], "web can connect"],
  ["dev", { ...web, networks: ["closed"] }, undefined, ""],
  ["dev", { image: "example/web" }, undefined, "web cannot connect"],
  ["prod-eu", web, undefined, "web cannot connect"],
])("in stack %s, %j can connect to the ports %j of the internet", (stack, keys, ports, remark) => {
  const app = converted({ services: { web: keys }, networks: { closed: { internal: true }, open: {} } }, {}, stack);
  expect((app.web["outbound"] as { port: number }[] | undefined)?.map(({ port }) => port)).toEqual(ports);
  expect(app.said).toContain(remark);
});

it.each([
  ["host=the_db user=shop", "host=the-db user=shop"],
  ["Server=the_db;User=the_db", "Server=the-db;User=the_db"],
  ["Data Source=the_db,1433", "Data Source=the-db,1433"],
])("the connection string %s gets the service's new name", (written, expected) => {
  const services = { web: { image: "example/web", environment: { STORE: written } }, the_db: { image: "postgres:18" } };
  expect(converted({ services }).web).toMatchObject({ env: { STORE: expected }, calls: ["the-db"] });
});

it.each(["localhost", "web.localhost"])("the alias %s names no service", (alias) => {
  const keys = { ...web, environment: { SITE: `http://${alias}:3000` }, networks: { default: { aliases: [alias] } } };
  const app = converted({ services: { web: keys } }, { "main.js": `fetch("http://${alias}:3000")` });
  expect(app.web["env"]).toEqual({ SITE: `http://${alias}:3000` });
});

it.each([
  ["curl -f http://localhost:4000/up", {}, "/up"],
  ["curl -f http://localhost/up", {}, undefined],
  ["curl -f http://localhost:9000/up", { ADMIN: ":9000" }, { path: "/up", port: 9000 }],
  ["wget -q $$SELF/up", { SELF: "http://web:4000" }, "/up"],
  ["curl -f localhost:4000/$${KEY}", { KEY: "sesame" }, { command: ["sh", "-c", "curl -f localhost:4000/${KEY}"] }],
  ["/bin/true", {}, undefined],
])("the health check %s with %j gives the probes %j", (test, environment, probes) => {
  expect(converted({ services: { web: { ...web, environment, healthcheck: { test } } } }).web["probes"]).toEqual(
    probes,
  );
});

it.each([
  [{ web }, {}, "files that web writes are lost at each restart"],
  [{ web }, { "manage.py": "" }, "web may only answer requests for localhost"],
  [{ web }, { Dockerfile: `${Dockerfile}RUN echo 'me ALL=ALL' >> /etc/sudoers\nUSER 7` }, "sudo does not work in web"],
  [{ web }, { "site.conf": "resolver 127.0.0.11;" }, "site.conf has Docker's DNS server"],
  [{ web: { ...web, ports: ["5000-5020:5000-5020/udp"] } }, {}, "web only gets the first 20 ports"],
  [{ web: { ...web, volumes: ["./a.db:/srv/a.db"] } }, {}, "mountPath: /a, storageGiB: 1 } }"],
])("%j with %j differs from Docker, and is told so", (services, files, remark) => {
  expect(converted({ services }, files).said).toContain(remark);
  expect(converted({ services: { web, db: { image: "postgres:18" } } }).said).not.toContain(remark);
});

it("a login that has the password of a database is named", () => {
  const { said } = converted({
    services: {
      web: { ...web, environment: { UI_PASSWORD: "sesame", DB_PASSWORD: "sesame" } },
      db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: "sesame" } },
    },
  });
  expect(said.match(/\w+(?= of web is generated; to sign in)/g)).toEqual(["UI_PASSWORD"]);
});
