import { describe, expect, it, vi } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { reverseProxyFindings } from "../../../src/plan/mesh/index.ts";
import { runProgram } from "../../support/run-program.ts";

const stackOf = (front: object, web: object = {}, mode = "existing") => ({
  controlPlane: { mode: "existing", context: "none" },
  images: { registry: "registry.example.com", digests: "allowed" },
  monitoring: { prometheus: { enabled: false } },
  mesh: mode === "" ? {} : { mode },
  services: {
    front: { image: "nginx:1.27", port: 80, calls: ["web"], ...front },
    web: { image: "ghcr.io/example/web:1.0.0", port: 8000, protocol: "http", ...web },
  },
});
const findingsOf = (...stack: Parameters<typeof stackOf>) => reverseProxyFindings(parseConfig(stackOf(...stack)));
/** The lines that the warnings ask for. */
const linesOf = (...stack: Parameters<typeof stackOf>) =>
  findingsOf(...stack).warnings.flatMap((warning) => warning.match(/(?<= `)[^`]+/g) ?? []);

const [version, host] = ["proxy_http_version 1.1;", "proxy_set_header Host web;"];
const visitors = "proxy_set_header Host $host;";
const pass = "proxy_pass http://web:8000;";
const site = (location: string, server = "", http = "") => ({
  config: { "/etc/nginx/conf.d/default.conf": `${http} server { listen 80; ${server} location / { ${location} } }` },
});

describe("nginx in the mesh", () => {
  it("gets a warning with the two lines that it needs", async () => {
    const warn = vi.spyOn(console, "warn").mockReturnValue();
    await runProgram(stackOf(site(pass + visitors)));
    expect(warn.mock.calls.join("\n")).toContain(
      "quorum:services.front has nginx forward requests to web with HTTP/1.0 and another Host than web, which the mesh refuses; write `proxy_http_version 1.1;` and `proxy_set_header Host web;` in its configuration, or set quorum:services.web.protocol to tcp",
    );
    warn.mockRestore();
  });

  const group = "upstream backend { server web.apps.svc.cluster.local:8000 max_fails=1; }";
  it.each<[string, object, string[]]>([
    ["both lines", site(pass + version + host), []],
    ["the default Host", site(pass + version), []],
    ["$proxy_host", site(`${pass + version} proxy_set_header host "$proxy_host";`), []],
    ["a line in a comment", site(`${pass} # ${version}\n`), [version]],
    ["inherited lines", site(pass, visitors, version), [host]],
    ["a header that ends the inheritance", site(`${pass} proxy_set_header X-A b;`, visitors + version), []],
    ["the line in another location", site(pass, `location /ws { ${pass + version} }`), [version]],
    ["the name of an upstream as Host", site(`proxy_pass http://backend/; ${version}`, "", group), [host]],
    ["a variable", site("set $up web:8000; proxy_pass http://$up$request_uri;"), [version]],
    ["a template", { ...site("proxy_pass ${API};"), env: { API: "http://web:8000" } }, [version]],
    ["Debian's proxy_params", site(`${pass + version} include proxy_params;`), [host]],
    [
      "included files",
      {
        config: {
          "/etc/nginx/nginx.conf": `events {} http { ${version} include /etc/nginx/conf.d/*.conf; }`,
          "/etc/nginx/headers": visitors,
          ...site(`${pass} include headers;`).config,
        },
      },
      [host],
    ],
    ["a server in its own pod", site("proxy_pass http://127.0.0.1:3000;"), []],
    ["a version's file", { versions: { v1: site(pass) } }, [version]],
    ["another image", { ...site(pass), image: "ghcr.io/example/site:2.0.0" }, [version]],
    ["1.29.5", { ...site(pass), image: "nginx:1.29.5" }, [version]],
    ["1.29.7", { ...site(pass), image: "nginx:1.29.7-alpine" }, []],
    ["1.30 and the visitor's Host", { ...site(pass + visitors), image: "nginx:1.30" }, [host]],
    ["HTTP/1.0 by choice", { ...site(`${pass} proxy_http_version 1.0;`), image: "nginx:1.30" }, [version]],
  ])("with %s", (_, front, lines) => {
    expect(linesOf(front)).toEqual(lines);
  });

  it("needs nothing where no sidecar reads its requests", () => {
    const [front, none] = [site(pass + visitors), { warnings: [], hints: [] }];
    expect(findingsOf(front, { protocol: "tcp" })).toEqual(none);
    expect(findingsOf(front, { port: 8080, ports: { "tcp-old": 8000 } })).toEqual(none);
    expect(findingsOf(front, {}, "")).toEqual(none);
    expect(findingsOf({ ...front, mesh: false }, { mesh: false })).toEqual(none);
  });

  it("gets a hint if its configuration is in the image", () => {
    expect(findingsOf({ image: "ghcr.io/example/shop-nginx:2.0.0" })).toEqual({
      warnings: [],
      hints: [expect.stringContaining(`the mesh needs \`${version}\` and \`${host}\``)],
    });
    for (const front of [{ calls: [] }, { image: "ghcr.io/example/shop:2.0.0" }, site(pass + version)])
      expect(findingsOf(front).hints).toEqual([]);
  });
});

it.each([
  ["Caddy", ":80 {\n reverse_proxy /api/* web:8000 {\n  FIX\n }\n}", "header_up Host {upstream_hostport}", ""],
  [
    "Caddy",
    ":80 {\n reverse_proxy {\n  to http://web:8000\n  FIX\n }\n}",
    "header_up Host {upstream_hostport}",
    "header_up Host {host}",
  ],
  [
    "HAProxy",
    "frontend a\n bind :80\nbackend b\n FIX\n server one web:8000 check",
    "http-request set-header Host web",
    "",
  ],
  ["HAProxy", "frontend a\n FIX\nbackend b\n server one web:8000", "http-request set-header Host web", ""],
  ["Apache", 'FIX\nProxyPass "/" "http://web:8000/"', "ProxyPreserveHost Off", "ProxyPreserveHost On"],
  ["Traefik", "app:\n loadBalancer:\n  FIX\n  servers:\n   - url: http://web:8000", "passHostHeader: false", ""],
])("%s gets the line that stops it from forwarding the visitor's Host (%#)", (_, text, fix, wrong) => {
  const front = (line: string) => ({
    image: "ghcr.io/example/front:1.0.0",
    config: { file: text.replace("FIX", line) },
  });
  expect(linesOf(front(wrong))).toEqual([fix]);
  expect(linesOf(front(fix))).toEqual([]);
});

it("Caddy's command has a flag for that", () => {
  const command = ["caddy", "reverse-proxy", "--from", ":80", "--to", "web:8000"];
  expect(linesOf({ image: "caddy:2", command })).toEqual(["--change-host-header"]);
  expect(linesOf({ image: "caddy:2", command, args: ["--change-host-header"] })).toEqual([]);
});
