import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { parseDocument } from "yaml";
import { gateway } from "../../e2e/support/restic-server.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { answerAt, kubectl } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { putBase, putPython } from "../support/base-images.ts";

/** An app from its framework's generator or documentation. It stores the body of a POST to /notes, and lists the rows at a GET. */
interface FrameworkApp {
  readonly name: string;
  readonly port: number;
  /** Creates its base image, unless the local cluster has it. */
  readonly base?: () => Promise<void>;
  /** Its framework's generator, if there is one. */
  readonly generate?: string;
  /** What its developers add. */
  readonly files: Readonly<Record<string, string>>;
  /** What a comment of the stack file asks for: its words, and the item to add at a path below `config`. */
  readonly edit?: { readonly comment: string; readonly path: readonly string[]; readonly value: unknown };
}

/** The files of mounted code belong to root, and the server switches to this user. */
const chown = (service: string, user: string, directory: string): NonNullable<FrameworkApp["edit"]> => ({
  comment: "also append: RUN chown -R USER DIRECTORY",
  path: ["quorum:images", "builds", service, "append", "1"],
  value: `RUN chown -R ${user} ${directory}`,
});

const database = `  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example }
    volumes: ["data:/var/lib/postgresql/data"]
volumes: { data: null, storage: null }
`;

const express: FrameworkApp = {
  name: "express",
  port: 9471,
  generate: `npx --yes express-generator@4 --no-view --git --force . && npm install pg@8
    sed -i "s#^app.use('/users'.*#app.use('/notes', require('./routes/notes'));#" app.js`,
  files: {
    "routes/notes.js": `const pool = new (require("pg").Pool)({ host: "db", user: "postgres" });
async function notes(request, response) {
  await pool.query("CREATE TABLE IF NOT EXISTS notes (text text)");
  if (request.method === "POST") await pool.query("INSERT INTO notes VALUES ($1)", [request.body.text]);
  response.send("notes:" + (await pool.query("SELECT text FROM notes")).rows.map((row) => row.text));
}
module.exports = require("express").Router().all("/", (request, response, next) => notes(request, response).catch(next));
`,
    // It runs as root, and only its code has the address of the database.
    Dockerfile: `FROM node:24-slim
WORKDIR /usr/src/app
COPY package*.json ./
RUN npm ci --omit=dev
COPY . .
EXPOSE 3000
CMD ["node", "bin/www"]
`,
    "compose.yaml": `services:
  express:
    build: .
    ports: ["9471:3000"]
    environment: { PGPASSWORD: example }
${database}`,
  },
};

const django: FrameworkApp = {
  name: "django",
  port: 9472,
  base: putPython,
  generate: `python3 -m pip install --quiet --target ../tools 'Django==5.2.*'
    PYTHONPATH=../tools python3 -m django startproject mysite .
    echo 'from .database import *' >> mysite/settings.py
    echo 'from .views import notes; urlpatterns.append(path("notes", notes))' >> mysite/urls.py`,
  files: {
    "requirements.txt": "Django==5.2.*\ngunicorn==23.*\npsycopg[binary]==3.*\n",
    "mysite/database.py": `import os
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "HOST": "db", "NAME": "postgres",
  "USER": "postgres", "PASSWORD": os.environ["DB_PASSWORD"]}}
`,
    "mysite/views.py": `from django.contrib.auth.models import Group
from django.http import HttpResponse
from django.views.decorators.csrf import csrf_exempt
@csrf_exempt
def notes(request):
    if request.method == "POST":
        Group.objects.create(name=request.POST["text"])
    return HttpResponse("notes:" + ",".join(Group.objects.values_list("name", flat=True)))
`,
    // Only its user can read its files.
    Dockerfile: `FROM python:3.11-slim
RUN useradd -m -r appuser && mkdir -m 700 /app && chown appuser /app
WORKDIR /app
COPY requirements.txt .
RUN pip install --no-cache-dir -r requirements.txt
COPY --chown=appuser:appuser . .
USER appuser
EXPOSE 8000
CMD ["gunicorn", "--bind", "0.0.0.0:8000", "mysite.wsgi:application"]
`,
    "compose.yaml": `services:
  django:
    build: .
    ports: ["9472:8000"]
    environment: { DB_PASSWORD: example }
    depends_on: { migrate: { condition: service_completed_successfully } }
  migrate:
    build: .
    command: python manage.py migrate
    environment: { DB_PASSWORD: example }
${database}`,
  },
};

const slim: FrameworkApp = {
  name: "slim",
  edit: chown("slim", "www-data", "/var/www/html"),
  port: 9473,
  base: () =>
    putBase(
      "php:8.2-apache",
      ["apache2", "libapache2-mod-php", "php-pgsql", "php-slim"],
      { Cmd: ["apache2ctl", "-DFOREGROUND"], WorkingDir: "/var/www/html", ExposedPorts: { "80/tcp": {} } },
      { "/etc/apache2/conf-enabled/docker-php.conf": "<Directory /var/www/>\nAllowOverride All\n</Directory>\n" },
    ),
  files: {
    "public/.htaccess": "RewriteEngine On\nRewriteCond %{REQUEST_FILENAME} !-f\nRewriteRule ^ index.php [QSA,L]\n",
    "public/uploads/letters/.gitkeep": "",
    "public/index.php": `<?php
require "Slim/autoload.php";
$app = new Slim\\App();
$app->map(["GET", "POST"], "/notes", function ($request, $response) {
    $db = new PDO("pgsql:host=" . getenv("DB_HOST"), "postgres", getenv("DB_PASSWORD"));
    $db->exec("CREATE TABLE IF NOT EXISTS notes (text text)");
    $isWritable = file_put_contents("cache", "a") && file_put_contents("uploads/letters/first", "a");
    if ($request->isPost() && $isWritable) $db->prepare("INSERT INTO notes VALUES (?)")->execute([$request->getParam("text")]);
    return $response->write("notes:" . implode(",", $db->query("SELECT text FROM notes")->fetchAll(PDO::FETCH_COLUMN)));
});
$app->run();
`,
    // Apache starts as root, listens on port 80 and switches users. Only the base has a port and a command, and only a mount the code.
    Dockerfile: "FROM php:8.2-apache\nRUN a2enmod rewrite\n",
    "compose.yaml": `services:
  slim:
    build: .
    ports: ["9473:80"]
    volumes: ["./public:/var/www/html"]
    environment: { DB_HOST: db, DB_PASSWORD: example }
    depends_on: [db]
${database}`,
  },
};

const sinatra: FrameworkApp = {
  name: "sinatra",
  port: 9474,
  base: () =>
    putBase("ruby:3.1-slim", ["ruby-bundler", "ruby-sinatra", "ruby-pg", "puma"], {
      Cmd: ["irb"],
      Env: ["LANG=C.UTF-8", "RUBY_VERSION=3.1"],
    }),
  files: {
    Gemfile: 'gem "sinatra"\ngem "pg"\ngem "puma"\n',
    "storage/heading": "notes:",
    "config.ru": 'require "./app"\nrun Sinatra::Application\n',
    "app.rb": `require "sinatra"
require "pg"
require "tmpdir"
before("/notes") do
  halt 500 unless Dir.tmpdir == "/tmp"
  @db = PG.connect(ENV.fetch("DATABASE_URL"))
  @db.exec("CREATE TABLE IF NOT EXISTS notes (text text)")
end
after("/notes") { @db&.close }
post("/notes") { @db.exec_params("INSERT INTO notes VALUES ($1)", [params["text"]]).cmd_status }
get("/notes") { File.read("storage/heading") + @db.exec("SELECT text FROM notes").column_values(0).join(",") }
`,
    // Two stages, and a server that writes to its working directory and reads a file of the image from a volume. The gems are Debian's.
    Dockerfile: `ARG RUBY_VERSION=3.1
FROM ruby:$RUBY_VERSION-slim AS base
WORKDIR /app
ENV APP_ENV=production PORT=4567

FROM base AS build
COPY . .
RUN bundle install --local && mkdir tmp

FROM base
RUN useradd --uid 1000 --create-home app
COPY --from=build --chown=app:app /app /app
USER app
EXPOSE $PORT
HEALTHCHECK --interval=5s --timeout=10s CMD test -s tmp/puma.pid
CMD bundle exec puma --port $PORT --pidfile tmp/puma.pid
`,
    "compose.yaml": `services:
  sinatra:
    build: .
    ports: ["9474:4567"]
    volumes: ["storage:/app/storage"]
    environment: { DATABASE_URL: "postgres://postgres:example@db/postgres" }
${database}`,
  },
};

/** It needs a package from a private index. */
const flask = (index: string): FrameworkApp => ({
  name: "flask",
  // The local registry has the port that Compose publishes.
  port: 5001,
  base: putPython,
  files: {
    "requirements.txt": "Flask==3.*\ngunicorn==23.*\npsycopg[binary]==3.*\n",
    "app.py": `import os, psycopg
from flask import Flask, request
from private_notes import format_notes
app = Flask(__name__)
@app.route("/notes", methods=["GET", "POST"])
def notes():
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("CREATE TABLE IF NOT EXISTS notes (text text)")
        if request.method == "POST":
            db.execute("INSERT INTO notes VALUES (%s)", [request.form["text"]])
        return format_notes(text for text, in db.execute("SELECT text FROM notes"))
`,
    // `set -x` prints the secret to the build's log.
    Dockerfile: `FROM python:3.11-slim
WORKDIR /code
COPY requirements.txt .
RUN pip install --no-cache-dir -r requirements.txt
RUN --mount=type=secret,id=index_token,required=true set -x && \\
    pip install --no-cache-dir --index-url "http://ci:$(cat /run/secrets/index_token)@${index}" private-notes
COPY . .
USER nobody
EXPOSE 5000
CMD ["gunicorn", "--bind", "0.0.0.0:5000", "app:app"]
`,
    "compose.yaml": `services:
  flask:
    build: { context: ., network: host, secrets: [index_token] }
    ports: ["5000:5000"]
    environment: { DATABASE_URL: "postgresql://postgres:example@db/postgres" }
${database}secrets:
  index_token: { environment: INDEX_TOKEN }
`,
  },
});

/** Serves the package private-notes to requests with the token, until the test ends. @returns its host and port */
async function startPrivateIndex(token: string): Promise<string> {
  const [wheel, info] = ["private_notes-1.0-py3-none-any.whl", "private_notes-1.0.dist-info"];
  const source = new UserRepository("private-notes", {
    "private_notes.py": 'def format_notes(notes): return "notes:" + ",".join(notes)\n',
    [`${info}/METADATA`]: "Metadata-Version: 2.1\nName: private-notes\nVersion: 1.0\n",
    [`${info}/WHEEL`]: "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    [`${info}/RECORD`]: "",
  });
  await source.shell(`python3 -m zipfile --create ${wheel} private_notes.py ${info}`);
  const archive = readFileSync(join(source.directory, wheel));
  source.remove();
  const server = createServer(({ headers, url }, response) => {
    if (headers.authorization !== `Basic ${btoa(`ci:${token}`)}`) response.writeHead(401).end();
    else if (url === `/${wheel}`) response.end(archive);
    else response.writeHead(200, { "content-type": "text/html" }).end(`<a href="/${wheel}">${wheel}</a>`);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const apps = [express, django, slim, sinatra];
const repositories = new Map<string, UserRepository>();

beforeAll(async () => {
  const archive = await packageArchive();
  for (const { name, generate = "" } of [
    ...apps,
    ...["flask", "documented", "mounted", "sqlite", "parts", "hosted", "seeded", "tolerated"].map((name) => ({
      name,
      generate: "",
    })),
  ]) {
    const user = new UserRepository(name);
    repositories.set(name, user);
    await user.shell(`git init --quiet\n${generate}\nnpm install -D ${archive}`);
  }
});

afterAll(() => repositories.forEach((user) => user.remove()));

/** Deploys the app from its own repository, and writes and reads a row through it. */
async function expectToRun({ name, port, base, files, edit }: FrameworkApp, env = {}, flags = "") {
  await Promise.all([ensureOfficialImages(["postgres"], console.log), base?.()]);
  const user = repositories.get(name) ?? expect.unreachable();
  user.env = env;
  const namespaces = ["dev", "dev-baseline", "dev-monitoring"].map((suffix) => `${name}-${suffix}`);
  onTestFinished(async () => {
    // The next app needs the CPUs. `down` would keep the database; `reset` ends the repository's own Docker daemon.
    await Promise.all([
      kubectl(["delete", "namespace", "--ignore-not-found", "--wait=false", ...namespaces]),
      user.tryShell("npx --no quorum local reset"),
    ]);
  }, 600_000);
  user.write(files);
  let output = await user.shell(`npx --no quorum init ${flags} 2>&1`);
  if (edit !== undefined) {
    const text = user.read("Pulumi.dev.yaml");
    expect(text.replace(/\n *# {3}/g, " ")).toContain(edit.comment);
    const document = parseDocument(text);
    document.setIn(["config", ...edit.path], edit.value);
    user.write({ "Pulumi.dev.yaml": String(document) });
  }
  output += await user.shell("npx --no quorum up 2>&1");
  console.log(output);

  const url = `http://localhost:${port}/notes`;
  await answerAt(url, "notes:");
  await fetch(url, { method: "POST", body: new URLSearchParams({ text: "first" }) });
  expect(await (await fetch(url)).text()).toBe("notes:first");
  return { user, output };
}

test.each(apps)("$name runs after init and up, with at most the edit of a comment, and keeps a row", async (app) => {
  await expectToRun(app);
});

test("flask is built with a secret, which is in no layer, history, log or state", async () => {
  const token = randomUUID();
  const { user, output } = await expectToRun(flask(await startPrivateIndex(token)), { INDEX_TOKEN: token });

  expect(output).not.toContain(token);
  // .quorum has the state, the logs and, on a machine without Docker, the daemon's files.
  const search = await user.tryShell('grep -rlF --devices=skip --exclude-dir=node_modules "$INDEX_TOKEN" .');
  expect(search).toMatchObject({ code: 1, stdout: "" });

  const repository = new Repository(`127.0.0.1:${registryPort}`, "quorum/flask");
  const { config, layers = [] } = (await repository.manifest("dev"))?.manifest ?? {};
  const history = String(await repository.blob(config?.digest ?? ""));
  expect(history).toContain("/run/secrets/index_token");
  expect(history).not.toContain(token);
  const contents = await Promise.all(layers.map(async ({ digest }) => gunzipSync(await repository.blob(digest))));
  const layersWith = (text: string) => contents.filter((content) => content.includes(text)).length;
  expect(layersWith("def format_notes")).toBe(1);
  expect(layersWith(token)).toBe(0);
});

test("a Dockerfile runs as its image says, keeps its file in a new pod, and reaches only web ports outside", async () => {
  const servers = [80, 9477].map((port) =>
    createServer((_, response) => response.end("rates")).listen(port, gateway()),
  );
  onTestFinished(() => servers.forEach((server) => server.close()));
  const files = {
    "README.md": "docker run -d -p 9476:9476 -e HEADING=demo: documented",
    Dockerfile: `FROM node:24-slim
RUN mkdir /srv/notes
COPY main.cjs /srv/
VOLUME /srv/notes
ENV HEADING=notes:
EXPOSE 9476
ENTRYPOINT ["node", "/srv/main.cjs", "9476"]
`,
    "main.cjs": `const fs = require("fs");
require("http").createServer(async (request, response) => {
  const [, path, port] = request.url.split("/");
  if (path === "outside") {
    const answer = fetch("http://${gateway()}:" + port, { signal: AbortSignal.timeout(5000) });
    return response.end(await answer.then((one) => one.text(), () => "blocked"));
  }
  const text = new URLSearchParams(await require("stream/consumers").text(request)).get("text");
  fs.appendFileSync("/srv/notes/all", text ?? "");
  response.end(process.env.HEADING + fs.readFileSync("/srv/notes/all"));
}).listen(process.argv[2]);
`,
  };
  await expectToRun({ name: "documented", port: 9476, files });

  const ask = async (path: string) => (await fetch(`http://localhost:9476/${path}`)).text();
  expect([await ask("outside/80"), await ask("outside/9477")]).toEqual(["rates", "blocked"]);
  await kubectl(["delete", "pods", "-n", "documented-dev-baseline", "-l", "app=documented"]);
  await answerAt("http://localhost:9476/notes", "notes:first");
});

test("a published image runs mounted code, and reads what a job before it wrote to their volume", async () => {
  const files = {
    "code/main.cjs": `const fs = require("fs");
require("http").createServer(async (request, response) => {
  const text = new URLSearchParams(await require("stream/consumers").text(request)).get("text");
  fs.appendFileSync("notes", text ?? "");
  response.end(fs.readFileSync("/static/heading", "utf8") + fs.readFileSync("notes"));
}).listen(3000);
`,
    "compose.yaml": `services:
  mounted:
    image: node:24-slim
    user: "1000"
    working_dir: /srv/code
    command: node main.cjs
    ports: ["9478:3000"]
    volumes: ["./code:/srv/code", "static:/static"]
    depends_on: { prepare: { condition: service_completed_successfully } }
  prepare:
    image: node:24-slim
    user: "1000"
    command: [sh, -c, "printf notes: >/static/heading"]
    volumes: ["static:/static"]
volumes: { static: null }
`,
  };
  await expectToRun({ name: "mounted", port: 9478, files });
});

test("code and pages that only mounts provide are built into images, and a directory of data becomes a volume", async () => {
  await ensureOfficialImages(["nginx"], console.log);
  const binary = "\0icon";
  const files = {
    "data/.gitkeep": "",
    "api/main.cjs": `const fs = require("fs");
require("http").createServer(async (request, response) => {
  fs.appendFileSync("/data/notes", new URLSearchParams(await require("stream/consumers").text(request)).get("text") ?? "");
  response.end("notes:" + fs.readFileSync("/data/notes"));
}).listen(3000);
`,
    "proxy/icon.ico": binary,
    "proxy/src/main.cjs": `const net = require("net");
net.createServer((client) => require("stream").pipeline(client, net.connect(3000, "api"), client, () => {})).listen(3000);
`,
    "api/index.html": "the page",
    "api/public/uploads/icon.ico": binary,
    "compose.yaml": `services:
  api:
    build: { dockerfile_inline: "FROM node:24-slim\\nRUN true\\nWORKDIR /srv\\nUSER node\\nEXPOSE 3000" }
    command: node main.cjs
    volumes: ["./api:/srv", "./data:/data"]
  proxy:
    image: node:24-slim
    working_dir: /srv
    command: node src/main.cjs
    ports: ["9485:3000"]
    volumes: ["./proxy:/srv"]
  site: { image: "nginx:1.22", ports: ["9486:80"], volumes: ["./api:/usr/share/nginx/html:ro"] }
`,
  };
  const user = repositories.get("seeded") ?? expect.unreachable();
  user.write(files);
  await user.shell("git add data api proxy compose.yaml");
  await expectToRun({ name: "seeded", port: 9485, files });

  await answerAt("http://localhost:9486/", "the page");
  expect(await (await fetch("http://localhost:9486/public/uploads/icon.ico")).text()).toBe(binary);
  await kubectl(["delete", "pods", "-n", "seeded-dev", "-l", "app=api"]);
  await answerAt("http://localhost:9485/notes", "notes:first");
});

test("a user that root switches to writes to mounted code, behind nginx, next to a slow service, a worker and one that is not chosen", async () => {
  await ensureOfficialImages(["nginx"], console.log);
  const files = {
    "site.conf": "server { listen 80; location / { proxy_pass http://web:3000; } }\n",
    // The local image may lack that program; the app only needs the ID.
    Dockerfile: "FROM node:24-slim\nRUN useradd --uid 1337 sail || true\nWORKDIR /srv\n",
    "code/logs/old": "",
    "code/main.cjs": `const fs = require("fs");
process.setuid(1337);
require("http").createServer(async (request, response) => {
  fs.appendFileSync("logs/notes", new URLSearchParams(await require("stream/consumers").text(request)).get("text") ?? "");
  response.end("notes:" + fs.readFileSync("logs/notes"));
}).listen(3000);
`,
    "compose.yaml": `services:
  proxy: { image: "nginx:1.22", ports: ["9487:80"], volumes: ["./site.conf:/etc/nginx/conf.d/default.conf"], depends_on: [web] }
  web: { build: ., command: node main.cjs, volumes: ["./code:/srv"], depends_on: [cache, slow] }
  slow: { build: ., command: [node, -e, "setTimeout(() => require('http').createServer().listen(3000), 40000)"], expose: [3000] }
  worker:
    build: .
    command: [node, -e, "setInterval(() => {}, 1000)"]
    ports: ["9488:3000"]
    healthcheck: { test: [CMD, node, --version] }
  cache: { image: "postgres:15", entrypoint: [echo, off], ports: ["5432"] }
`,
  };
  await expectToRun(
    { name: "tolerated", port: 9487, files, edit: chown("web", "1337", "/srv") },
    {},
    "--service proxy,web,slow,worker",
  );

  // A liveness probe would have failed three times.
  await pause(30_000);
  const events = await kubectl(["get", "events", "-n", "tolerated-dev-baseline"]);
  expect(events).toContain("pod/worker-");
  expect(events).not.toContain("Liveness");
});

test("SQLite in the volume that a comment asks for keeps its rows in a new pod and takes those of fill, behind a socket in a shared /tmp", async () => {
  const files = {
    Dockerfile: 'FROM node:24-slim\nWORKDIR /srv\nRUN true\nCOPY *.cjs ./\nCMD ["node", "main.cjs"]\n',
    "main.cjs": `const db = new (require("node:sqlite").DatabaseSync)("store/notes.db");
db.exec("PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS notes (text)");
require("fs").rmSync("/tmp/app.sock", { force: true });
require("http").createServer(async (request, response) => {
  const text = new URLSearchParams(await require("stream/consumers").text(request)).get("text");
  if (text) db.prepare("INSERT INTO notes VALUES (?)").run(text);
  response.end("notes:" + db.prepare("SELECT text FROM notes").all().map((row) => row.text));
}).listen("/tmp/app.sock");
`,
    "proxy.cjs": `const net = require("net");
net.createServer((client) => require("stream").pipeline(client, net.connect("/tmp/app.sock"), client, () => {})).listen(3000, "proxy");
`,
    "compose.yaml": `services:
  app: { build: ., volumes: [".:/srv", "socket:/tmp"] }
  proxy: { build: ., command: [node, proxy.cjs, "proxy:3000"], ports: ["9479:3000"], volumes: ["socket:/tmp"] }
volumes: { socket: null }
`,
  };
  const edit = {
    comment: "for uploads or SQLite, add: volumes: { data: { mountPath: DIRECTORY, storageGiB: 10 } }",
    path: ["quorum:services", "app", "volumes", "data"],
    value: { mountPath: "/srv/store", storageGiB: 10 },
  };
  const { user } = await expectToRun({ name: "sqlite", port: 9479, files, edit });

  await kubectl(["delete", "pods", "-n", "sqlite-dev-baseline", "-l", "app=app"]);
  await answerAt("http://localhost:9479/notes", "notes:first");

  user.write({ "saved/notes.db": "" });
  const saved = new DatabaseSync(join(user.directory, "saved/notes.db"));
  saved.exec("CREATE TABLE notes (text); INSERT INTO notes VALUES ('saved')");
  saved.close();
  await user.shell("npx --no quorum fill app/data saved --overwrite --yes");
  await answerAt("http://localhost:9479/notes", "notes:saved");
});

test("two Dockerfiles with one port, and no Compose file, run as services that call each other", async () => {
  const Dockerfile = 'FROM node:24-slim\nCOPY main.cjs /\nUSER node\nEXPOSE 9480\nCMD ["node", "/main.cjs"]\n';
  const files = {
    "site/Dockerfile": Dockerfile,
    "site/main.cjs": `const net = require("net");
net.createServer((client) => require("stream").pipeline(client, net.connect(9480, "api"), client, () => {})).listen(9480);
`,
    "api/Dockerfile": Dockerfile,
    "api/main.cjs": `let notes = "notes:";
require("http").createServer(async (request, response) => {
  notes += new URLSearchParams(await require("stream/consumers").text(request)).get("text") ?? "";
  response.end(notes);
}).listen(9480);
`,
  };
  await expectToRun({ name: "parts", port: 9480, files }, {}, "--from site --from api");
  await answerAt("http://localhost:9481/notes", "notes:first");
});

test("code reaches its hosted server with the password of .env, which is not in the stack file", async () => {
  const password = randomUUID();
  const server = createServer(({ url }, response) => response.end(url === `/${password}` ? "notes:" : "denied"));
  server.listen(9483, gateway());
  onTestFinished(() => void server.close());
  const files = {
    ".env": `STORE=Server=${gateway()},9483;Password=${password}\n`,
    Dockerfile: "FROM node:24-slim\nCOPY main.cjs /\nUSER node\n",
    "main.cjs": `const [, host, port, password] = /Server=(.*),(.*);Password=(.*)/.exec(process.env.STORE);
let notes = "";
require("http").createServer(async (request, response) => {
  notes += new URLSearchParams(await require("stream/consumers").text(request)).get("text") ?? "";
  response.end(await (await fetch("http://" + host + ":" + port + "/" + password)).text() + notes);
}).listen(process.argv[2]);
`,
    "worker/Dockerfile": "FROM node:24-slim\nUSER node\nEXPOSE 8000\n",
    "compose.yaml": `services:
  hosted:
    build: .
    env_file: .env
    command: [sh, -c, "exec node /main.cjs $$((9481 + $$(echo 1)))"]
    ports: ["9482:9482"]
    expose: ["9484"]
  second: { build: ., env_file: .env, command: [node, -e, "require('http').createServer((_, response) => response.end('second')).listen(9484)"], ports: ["9484:9484"], depends_on: [hosted] }
  worker:
    build: worker
    command: [node, -e, "process.on('SIGTERM', process.exit); setInterval(() => {}, 1000)"]
    healthcheck: { test: [CMD, node, --version] }
`,
  };
  const edit = {
    comment: "add to outbound: { subnet: ADDRESS/32, port: 9483 }",
    path: ["quorum:services", "hosted", "outbound", "2"],
    value: { subnet: `${gateway()}/32`, port: 9483 },
  };
  const { user, output } = await expectToRun({ name: "hosted", port: 9482, files, edit });
  expect(output + readFileSync(join(user.directory, "Pulumi.dev.yaml"), "utf8")).not.toContain(password);

  // The older load balancer does not take the port that its service only has inside.
  await answerAt("http://localhost:9484/notes", "second");
  // Longer than three failed checks for liveness.
  await pause(30_000);
  const restarts = "jsonpath={.items[*].status.containerStatuses[*].restartCount}";
  expect(await kubectl(["get", "pods", "-n", "hosted-dev", "-l", "app=worker", "-o", restarts])).toBe("0");
});
