import { expect, it } from "vitest";
import { parseDomains, withDomains } from "../../src/import/stack/domains.ts";
import { type Files, imported } from "./imported.ts";

const Dockerfile = "FROM node:24\nUSER 1000\nEXPOSE 3000\n";
const ports = ["80:80", "443:443"];
const caddy = { image: "caddy:2", ports, volumes: ["./site:/etc/caddy/Caddyfile:ro", "certificates:/data"] };
const nginx = { image: "nginx:1.29", ports, volumes: ["./site:/etc/nginx/conf.d/default.conf:ro"] };

async function served(services: object, files: Files, domain = "shop.example.com") {
  const compose = JSON.stringify({ services: { web: { build: "." }, ...services } });
  const given = imported({ Dockerfile, "compose.yaml": compose, ...files }, { stack: "prod", untracked: {} });
  const app = await withDomains(given, parseDomains([domain]), undefined);
  const all = app.sections["services"] as Record<string, Record<string, unknown>>;
  const said = app.todos.map(({ service, text }) => `${service}: ${text}`).join("\n");
  return { ...app, all, said, chosen: Object.keys(all).filter((name) => all[name]?.["ingress"] !== undefined) };
}

const forwarding = "shop.example.com {\n  encode gzip\n  reverse_proxy web:3000\n}\n";

it.each([
  [caddy, forwarding],
  [{ image: "caddy:2", ports, command: "caddy reverse-proxy --from shop.example.com --to web:3000" }, ""],
  [
    nginx,
    "server { location /.well-known/acme-challenge/ { root /www; } return 301 https://$host$request_uri; }\nserver { location / { proxy_pass http://web:3000; } }",
  ],
])("the service behind %j gets the domain, and the proxy is left out", async (proxy, site) => {
  const { all, chosen, notes, said } = await served({ proxy }, { site });
  expect([Object.keys(all), chosen]).toEqual([["web"], ["web"]]);
  expect(all["web"]).not.toHaveProperty("calls");
  expect(notes?.join()).toContain("proxy is left out");
  expect(said).not.toContain("proxy:");
});

it.each([
  ["a password", caddy, "a.example.com {\n basic_auth { a b }\n reverse_proxy web:3000\n}", ":80 as the site address"],
  [
    "files",
    nginx,
    "server { location /static { alias /static; } location / { proxy_pass http://web:3000; } }",
    "listen 80",
  ],
  ["FastCGI", nginx, "server { location / { fastcgi_pass web:3000; } }", "listen 80"],
  ["two services", caddy, "a.example.com {\n reverse_proxy /api api:3000\n reverse_proxy web:3000\n}", ":80"],
])("a proxy with %s keeps the domain, and must serve plain HTTP", async (_, proxy, site, fix) => {
  const { chosen, said } = await served({ proxy, api: { build: ".", expose: [3000] } }, { site });
  expect(chosen).toEqual(["proxy"]);
  expect(said).toMatch(new RegExp(`proxy: Traefik now ends TLS, so it must serve plain HTTP at port 80.*${fix}`));
});

it("a proxy stays if it is named, or if another service needs its volume", async () => {
  expect((await served({ proxy: caddy }, { site: forwarding }, "proxy=shop.example.com")).chosen).toEqual(["proxy"]);
  const renewer = { image: "example/renewer", volumes: ["certificates:/certificates"] };
  const { chosen, said } = await served({ proxy: caddy, renewer }, { site: forwarding });
  expect(chosen).toEqual(["web"]);
  expect(said).toContain("proxy: Traefik now has the ports of HTTP and HTTPS");
});

it("the example of an open choice names no service that ends TLS", async () => {
  const services = { a: { image: "caddy:2", ports }, web: { build: ".", ports: ["3000:3000"] } };
  await expect(served(services, {})).rejects.toThrow("as in --domain web=shop.example.com");
});

it("FrankenPHP is told its setting", async () => {
  const web = { build: ".", ports, environment: { SERVER_NAME: "localhost" } };
  const { said } = await served({ web }, { Dockerfile: "FROM dunglas/frankenphp:1\n" });
  expect(said).toContain('set env: { SERVER_NAME: ":80" }');
});
