import { expect, it } from "vitest";
import { withCluster } from "../../src/import/stack/cluster-choice.ts";
import { valueAt } from "../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const Dockerfile = "FROM scratch\n";

it("names a nested Compose file next to a Dockerfile", () => {
  expect(imported({ Dockerfile, "docker/compose.dev.yml": "" }).note).toBe(
    "read Dockerfile; not read without --from: docker/compose.dev.yml",
  );
});

it("builds the only Dockerfile, whatever its name", () => {
  const files = { "Dockerfile.live": Dockerfile, "app/package.json": "{}" };
  expect(imported(files).sections["images"]).toEqual({
    builds: { web: { context: ".", dockerfile: "Dockerfile.live" } },
  });
});

it("builds the Dockerfile if its manifests have several variants", () => {
  const { note } = imported({ Dockerfile, "deploy/a/kustomization.yaml": "", "deploy/b/kustomization.yaml": "" });
  expect(note).toContain("not read without --from: the variants of the manifests");
});

it.each([
  ...["orbstack", "colima", "rancher-desktop", "minikube"].map((context) => [context, undefined] as const),
  ["eks", "linux/arm64"] as const,
])("a build for the ARM nodes of %s has the platform %s", (context, platform) => {
  const stack = withCluster(imported({ Dockerfile }).sections, { context, registry: "r", platforms: ["linux/arm64"] });
  expect(valueAt(stack, ["images", "builds", "web", "platform"])).toBe(platform);
});

it.each([
  ["ops/image/app/main.c", { image: { context: "ops/image" } }],
  ["app/main.c", { web: { context: ".", dockerfile: "ops/image/Dockerfile" } }],
  ["../app/main.c", { image: { context: "ops/image" } }],
])("a Dockerfile's context is where its repository has what it copies: %s", (path, builds) => {
  const text = "FROM gcc AS make\nCOPY app /app\nFROM scratch\nCOPY --from=make /out /";
  const { sections } = imported(
    { ".git/HEAD": "", "ops/image/Dockerfile": text, [path]: "" },
    { from: "ops/image/Dockerfile" },
  );
  expect(sections["images"]).toMatchObject({ builds });
});

it("a Dockerfile in docker/ that copies everything gets the directory above", () => {
  const files = { ".git/HEAD": "", "docker/Dockerfile": `${Dockerfile}COPY . .` };
  const { sections } = imported(files);
  expect(sections["images"]).toEqual({ builds: { web: { context: ".", dockerfile: "docker/Dockerfile" } } });
});

it("names the missing files of the stages that the image needs", () => {
  const stages = ["one", "two", "unused"].map((name) => `FROM gcc AS ${name}\nCOPY ${name}.c /\n`).join("");
  const { said } = imported({ Dockerfile: `${stages}FROM scratch\nCOPY --from=0 /a /\nCOPY --link --from=two /b /` });
  expect(said).toContain("copies one.c, two.c, which does not exist");
});

const withServices = (services: object, files: Readonly<Record<string, string>> = {}) =>
  imported({ Dockerfile, "compose.yaml": JSON.stringify({ services }), ...files });

it.each([
  [{ entrypoint: "work" }, []],
  [{ entrypoint: "", command: "work" }, []],
  [{ entrypoint: "work", command: "--all" }, ["--all"]],
  [{}, undefined],
])("with an ENTRYPOINT script, %j gives the arguments %j, so that up has no reason to warn", (keys, args) => {
  const files = { Dockerfile: `${Dockerfile}ENTRYPOINT ["/entrypoint.sh"]\n` };
  const { sections } = withServices({ web: { build: ".", ...keys } }, files);
  expect(valueAt(sections, ["services", "web", "args"])).toEqual(args);
});

it.each([[[]], [""], [[""]]])("the entrypoint %j removes that of the image", (entrypoint) => {
  const { sections } = withServices({ web: { build: ".", entrypoint, command: "work --all" } });
  expect(valueAt(sections, ["services", "web", "command"])).toEqual(["work", "--all"]);
  expect(valueAt(sections, ["services", "web", "args"])).toBeUndefined();
});

it.each([
  ["CMD ./start", {}, "4Gi"],
  ["CMD ./start", { mem_limit: "1g" }, "1Gi"],
  ["CMD ./start", { mem_reservation: "6g" }, "6Gi"],
  ["FROM nginx:1.29", {}, undefined],
  ["ENV OPTS=-Xmx8g", {}, "12Gi"],
  ["ENV OPTS=-Xmx8g", { environment: { OPTS: "-Xmx4g" } }, "6Gi"],
  ["CMD java -Xmx8g Main", {}, "12Gi"],
  ["CMD java -Xmx8g Main", { command: "tidy" }, "4Gi"],
])("%s with %j gives the memory limit %s", (instruction, keys, limit) => {
  const { sections } = withServices({ web: { build: ".", ...keys } }, { Dockerfile: Dockerfile + instruction });
  expect(valueAt(sections, ["services", "web", "resources", "limits", "memory"])).toBe(limit);
});

it.each(["", "shop"])("MongoDB only gets a password with a user: %j", (user) => {
  const environment = { MONGO_INITDB_ROOT_USERNAME: "$LOGIN", MONGO_INITDB_ROOT_PASSWORD: "$PASS" };
  const { sections } = withServices({ db: { image: "mongo:8", environment } }, { ".env": `LOGIN=${user}\nPASS=` });
  expect("security" in sections).toBe(user !== "");
});

const withCode = { Dockerfile: `${Dockerfile}WORKDIR /srv\nCOPY . .` };

it("says that services no longer share their mounted code", () => {
  const web = { build: ".", volumes: [".:/srv"] };
  expect(withServices({ web, styles: web }, withCode).said).toContain(". is no longer shared;");
  expect(withServices({ web }, withCode).said).not.toContain("no longer shared");
});

it.each([
  ['"csrf-token": "^2.0.0"', "config"],
  ['"resolved": "https://ci:sesame@packages.example/a.tgz"', "secrets"],
])("a mounted lock file with %s is in %s", (line, key) => {
  const web = { build: ".", volumes: ["./package-lock.json:/srv/package-lock.json"] };
  const { sections } = withServices({ web }, { "package-lock.json": `{\n${line}\n}` });
  expect(sections).toHaveProperty(["services", "web", key]);
});

it.each([
  ["linux/x86_64", "linux/amd64"],
  ["linux/aarch64", "linux/arm64"],
])("the platform %s is %s", (platform, name) => {
  expect(withServices({ web: { build: ".", platform } }).sections).toHaveProperty("images.builds.web.platform", name);
});

it.each([
  ["RUN setcap 'cap_net_bind_service=+ep' /server", [], ["NET_BIND_SERVICE"]],
  ["RUN true && setcap CAP_CHOWN,CAP_SYS_ADMIN+pie /server", [], ["CHOWN"]],
  ["FROM mcr.microsoft.com/mssql/server", [], ["NET_BIND_SERVICE"]],
  ["RUN setcap cap_chown=ep /server", ["ALL"], undefined],
  ["RUN setcap cap_chown=-ep /server", [], undefined],
])("%s with cap_drop %j gets the capabilities %j", (line, dropped, added) => {
  const { sections } = withServices(
    { web: { build: ".", cap_drop: dropped } },
    { Dockerfile: `${Dockerfile}${line}\nUSER 7` },
  );
  expect(valueAt(sections, ["services", "web", "container", "securityContext", "capabilities", "add"])).toEqual(added);
});

it.each([
  ["VOLUME /tmp/work", "image"],
  ["ENV TMPDIR=/tmp/work", "image"],
  ["RUN mkdir -p /data /tmp/uploads && chmod 777 /tmp/uploads", "image"],
  ['ENV METRICS=/tmp/metrics\nRUN mkdir "$METRICS"', "image"],
  ["RUN touch /tmp/app.log", "image"],
  ["RUN mkdir /app/tmp/pids && rm -rf /tmp/*", undefined],
  ["VOLUME /tmp/", undefined],
])("with %s, tmp is %s", (line, tmp) => {
  expect(valueAt(imported({ Dockerfile: Dockerfile + line }).sections, ["services", "web", "tmp"])).toBe(tmp);
});

it("names the ports of a Dockerfile that are not exposed", () => {
  expect(imported({ Dockerfile: `${Dockerfile}EXPOSE 2525 8000` }).said).toMatch(
    /port 8000 is only open inside the cluster/,
  );
  expect(imported({ Dockerfile: `${Dockerfile}EXPOSE 8000` }).said).not.toContain("only open inside");
});

it("the name that a build gives its image adds no capabilities", () => {
  const image = "mcr.microsoft.com/mssql/server";
  const { sections } = withServices({ built: { build: ".", image: `${image}:own` }, pulled: { image } });
  expect(sections).not.toHaveProperty("services.built.container.securityContext");
  expect(sections).toHaveProperty("services.pulled.container.securityContext.capabilities.add", ["NET_BIND_SERVICE"]);
});

it.each([
  [{ SERVER_PORT: "4000" }, ["5005:5005", "4000:4000"], 4000],
  [{ OPTIONS: "--inspect=0.0.0.0:5005" }, ["4000:4000", "5005:5005"], 4000],
  [{ SERVER_PORT: "4001" }, ["4000:4000", "127.0.0.1:4001:4001"], 4000],
])("built code with %j and the ports %j has the main port %i", (environment, ports, port) => {
  expect(withServices({ web: { build: ".", environment, ports } }).sections).toHaveProperty("services.web.port", port);
});

it.each([
  ["RUN true\nVOLUME /srv/data", "/srv/data", "/srv/data gets the image's files only once"],
  ["RUN true\nVOLUME /srv", undefined, "is lost with its pod"],
  ["VOLUME /srv/data", undefined, "is lost with its pod"],
])("%j after a copy of the code gives the volume %s", (instructions, path, remark) => {
  const files = { Dockerfile: `${withCode.Dockerfile}\n${instructions}`, "data/first.json": "{}" };
  const { sections, said } = withServices({ web: { build: "." } }, files);
  expect(valueAt(sections, ["services", "web", "volumes", "data", "mountPath"])).toBe(path);
  expect(valueAt(sections, ["services", "web", "pod", "initContainers"]) !== undefined).toBe(path !== undefined);
  expect(said).toContain(remark);
});

const pod = "apiVersion: v1\nkind: Pod\nmetadata: { name: web }\nspec: { containers: [{ name: web, image: web }] }\n";

it.each([
  [".drone.yml", "kind: pipeline\ntype: docker\n"],
  ["catalog-info.yaml", "apiVersion: backstage.io/v1alpha1\nkind: Component\n"],
  ["kind.yaml", "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\n"],
])("%s next to a Dockerfile is not a manifest", (name, text) => {
  expect(Object.keys(imported({ Dockerfile, [name]: text }).sections)).toEqual(["images", "services"]);
  expect(imported({ Dockerfile, [name]: text, "pod.yaml": pod }).sections["manifests"]).toEqual({ web: "pod.yaml" });
});

it("builds the Dockerfile if the manifests next to it have no pods", () => {
  const files = { Dockerfile, "app.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: Application\n" };
  expect(Object.keys(imported(files).sections)).toEqual(["images", "services"]);
});

it.each([
  "v1\nkind: List\nitems: [{ spec: { containers: [] } }]",
  "argoproj.io/v1alpha1\nkind: Rollout\nspec: { template: { spec: { containers: [] } } }",
])("any manifest with containers counts next to a Dockerfile: %j", (text) =>
  expect(imported({ Dockerfile, "app.yaml": `apiVersion: ${text}` }).sections).toHaveProperty("manifests"),
);
