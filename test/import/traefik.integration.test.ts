import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../support/free-port.ts";
import { packagedTraefik } from "../support/packaged-traefik.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { translateText } from "./translate-text.ts";

it("Traefik serves the routes of the labels without Docker", async ({ skip }) => {
  const program = await packagedTraefik(skip);
  const app = createServer(({ url = "", headers }, response) => response.end(`${url} ${String(headers["x-shop"])}`));
  await once(app.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void app.close());
  const port = await freePort();
  // The app's name is one that resolves here.
  const { services } = translateText(`services:
  proxy:
    image: traefik:v3.7
    command: --providers.docker --providers.docker.exposedByDefault=false --entrypoints.web.address=127.0.0.1:${port} --global.checknewversion=false
    volumes: [/var/run/docker.sock:/var/run/docker.sock]
  hidden:
    image: example/hidden:1
    labels: { traefik.http.routers.hidden.rule: 'Path("/hidden")' }
  localhost:
    image: example/api:1
    expose: [${(app.address() as AddressInfo).port}]
    labels:
      - traefik.enable=true
      - traefik.http.routers.api.rule=PathPrefix("/api")
      - traefik.http.routers.api.entryPoints=web
      - traefik.http.routers.api.priority=5
      - traefik.http.routers.api.middlewares=strip@docker, Mark,zip
      - traefik.http.routers.plain-tls.rule=Path("/plain-tls")
      - traefik.http.routers.plain-tls.tls=true
      - traefik.http.routers.secure.rule=Path("/secure")
      - traefik.http.routers.secure.tls=true
      - traefik.http.routers.secure.tls.domains[0].main=example.com
      - traefik.http.middlewares.zip.compress=true
      - traefik.http.middlewares.strip.stripprefix.prefixes=/v1,/api
      - traefik.http.middlewares.Mark.headers.customrequestheaders.X-Shop=a,b
`);
  const { args, config, calls } = services?.["proxy"] as {
    args: string[];
    config: Record<string, string>;
    calls: string[];
  };
  expect(calls).toEqual(["localhost"]);
  expect(args.join()).not.toContain("docker");
  const [path = "", routes = ""] = Object.entries(config).flat();
  const file = join(temporaryDirectory(), "routes.yaml");
  writeFileSync(file, routes);
  const traefik = spawn(
    program,
    args.map((word) => word.replace(path, file)),
    { stdio: "inherit" },
  );
  onTestFinished(() => void traefik.kill("SIGKILL"));

  const get = async (url: string) => (await fetch(`http://127.0.0.1:${port}${url}`)).text();
  await expect.poll(() => get("/api/notes"), { timeout: 60_000 }).toBe("/notes a,b");
  for (const url of ["/hidden", "/secure", "/plain-tls"]) expect(await get(url)).toContain("404");
});
