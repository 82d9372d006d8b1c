import { describe, expect, it } from "vitest";
import { translateText } from "./translate-text.ts";

const storageGiB = 10;

it("a directory that several services mount becomes one volume", () => {
  const { services, remarks } = translateText(`services:
  web: { image: "x/web:1", ports: [80], volumes: ["./media:/srv/media"] }
  worker: { image: "x/web:1", ports: [80], volumes: ["./media/:/media", "media:/old"] }
`);
  const persistentVolumeClaim = { claimName: "web-media" };
  expect(services).toMatchObject({
    web: { volumes: { media: { mountPath: "/srv/media", storageGiB } } },
    worker: {
      volumes: { media: { mountPath: "/media", persistentVolumeClaim }, "media-2": { mountPath: "/old", storageGiB } },
    },
  });
  expect([JSON.stringify(services), remarks]).toEqual([expect.not.stringContaining("accessMode"), []]);
});

it("a shared volume needs ReadWriteMany if its own service has several replicas", () => {
  const { services, remarks } = translateText(`services:
  web: { image: "x/web:1", ports: [80], scale: 2, volumes: ["./media:/media"] }
  worker: { image: "x/web:1", ports: [80], volumes: ["./media:/media"] }
`);
  expect(services).toMatchObject({ web: { volumes: { media: { accessMode: "ReadWriteMany" } } } });
  expect(remarks).toEqual([expect.stringMatching(/^its replicas share media, .*ReadWriteMany/)]);
});

it("volumes are named after their mount paths", () => {
  const volumes = '["/srv/config:/etc/forge", "/srv/logs:/var/log/forge", "/x/logs:/opt/forge"]';
  const { services } = translateText(`services: { web: { image: "x/forge:1", volumes: ${volumes} } }`);
  expect(Object.keys((services?.["web"] as { volumes: object }).volumes)).toEqual(["forge", "forge-2", "forge-3"]);
});

it("a volume inside another volume becomes part of it", () => {
  const { services } = translateText(`services:
  site: { image: "x/site:1", volumes: ["html:/var/www/html", "./themes:/var/www/html/themes", "conf:/etc/site"] }
`);
  expect(services).toMatchObject({
    site: {
      volumes: { html: { mountPath: "/var/www/html", storageGiB }, conf: { mountPath: "/etc/site", storageGiB } },
    },
  });
  expect(Object.keys((services?.["site"] as { volumes: object }).volumes)).toHaveLength(2);
});

describe("the files of a directory", () => {
  it("include subdirectories, and services that they refer to become calls", () => {
    const { services, remarks } = translateText(
      `services:
  board: { image: "x/board:1", volumes: ["./provisioning:/etc/provisioning", "./empty:/empty", "./none:/none:ro"] }
  metrics: { image: "x/metrics:1" }
  front: { image: "x/front:1" }
`,
      {
        "provisioning/sources/a.yml": "url: http://metrics:9090\n# http://no one:1\n",
        "provisioning/My board (1).json": "http://front/",
        "empty/.gitkeep": "",
      },
    );
    expect(services).toEqual({
      board: {
        image: "x/board:1",
        config: {
          "/etc/provisioning/sources/a.yml": { file: "provisioning/sources/a.yml" },
          "/etc/provisioning/My-board-1-.json": { file: "provisioning/My board (1).json" },
        },
        volumes: { empty: { mountPath: "/empty", storageGiB } },
        calls: ["metrics", "front"],
      },
      metrics: { image: "x/metrics:1", port: 9090 },
      front: { image: "x/front:1", port: 80 },
    });
    expect(remarks).toEqual([
      expect.stringContaining("the files of /etc/provisioning are read-only"),
      expect.stringMatching(/My board \(1\).json is called .*My-board-1-.json here/),
      expect.stringContaining("./none has no files"),
    ]);
  });
});

it("a volume below /tmp is kept", () => {
  const { services } = translateText('services: { app: { image: "x/y:1", volumes: ["cache:/tmp/cache"] } }');
  // An empty directory at /tmp would hide it.
  const volumes = { cache: { mountPath: "/tmp/cache", storageGiB } };
  expect(services).toMatchObject({ app: { volumes, tmp: "image" } });
});

it("a file mounted in /tmp is kept", () => {
  const text = 'services: { app: { image: "x/y:1", volumes: ["./a.conf:/tmp/a.conf:ro"] } }';
  const { services, remarks } = translateText(text, { "a.conf": "a" });
  expect([services, remarks]).toEqual([{ app: { image: "x/y:1", config: { "/tmp/a.conf": { file: "a.conf" } } } }, []]);
});

it.each([
  ["/proc:/host/proc:ro", "the host's /proc is not mounted"],
  ["/:/rootfs", "the host's / is not mounted"],
  ["/tmp:/tmp", undefined],
  ["/dev/urandom:/dev/random:ro", undefined],
  ["${FOLDER}:${FOLDER}", "a volume is skipped, as it has no absolute path"],
  ["./app.yml:/etc/app.yml", "./app.yml does not exist, so it is not mounted"],
])("%s is not a volume", (volume, remark) => {
  const { services, remarks } = translateText(`services: { app: { image: "x/y:1", volumes: ["${volume}"] } }`);
  expect(services).toEqual({ app: { image: "x/y:1" } });
  const told = remarks.filter((one) => !one.startsWith("no value is set"));
  expect(told).toEqual(remark === undefined ? [] : [expect.stringContaining(remark)]);
});

describe("a mounted directory of text files", () => {
  const translated = (mount: string, more = "") =>
    translateText(`services: { app: { image: "x/app:1", volumes: ["./files:${mount}"]${more} } }`, {
      "files/a.json": "{}",
    });

  it.each(["/data", "/config", "/app/uploads", "/var/lib/app", "/opt/app/conf"])(
    "is a volume at %s, since the process might write there",
    (place) => {
      const { services, remarks } = translated(place);
      const [name = ""] = Object.keys((services?.["app"] as { volumes: object }).volumes);
      expect(services).toEqual({
        app: { image: "x/app:1", volumes: { [name]: { mountPath: place, storageGiB } } },
      });
      expect(remarks).toEqual([
        `the volume ${name} starts empty; to copy its data: npx quorum fill --stack prod app/${name} ./files`,
      ]);
    },
  );

  it.each([
    ["/data:ro", ""],
    ["/etc/app", ""],
    ["/usr/local/etc/app", ""],
    ["/docker-entrypoint-initdb.d", ""],
    ["/settings", ", command: serve --config /settings/a.json"],
  ])("is configuration at %s%s", (place, more) => {
    const config = { [`${place.replace(":ro", "")}/a.json`]: { file: "files/a.json" } };
    const { services } = translated(place, more);
    expect(services).toMatchObject({ app: { config } });
    expect(services?.["app"]).not.toHaveProperty("volumes");
  });

  it("is a volume at a known image's data directory", () => {
    const { services } = translateText(
      'services: { site: { image: "wordpress:6", volumes: ["./site:/var/www/html"] } }',
      { "site/index.php": "<?php" },
    );
    expect(services).toMatchObject({ site: { volumes: { html: { mountPath: "/var/www/html" } } } });
  });
});

describe("existing data", () => {
  const translated = (image: string, volume: string, declared = "") =>
    translateText(
      `services: { db: { image: "${image}", volumes: ["${volume}"], environment: { POSTGRES_PASSWORD: hunter22 } } }
volumes: { old: ${declared === "" ? "{}" : declared} }
`,
      { "pg/PG_VERSION": "16\n" },
    );
  const target = "/var/lib/postgresql/data";

  it.each([
    ["postgres:16", `./pg:${target}`, "", "npx quorum fill --stack prod db/data ./pg"],
    ["postgres:18", `./pg:${target}`, "", "PostgreSQL needs a dump of ./pg"],
    ["postgres:18", "./pg:/var/lib/postgresql", "", "npx quorum fill --stack prod db/postgresql ./pg"],
    ["postgres:16", `old:${target}`, "{ external: true }", "npx quorum fill --stack prod db/old docker:old"],
    ["postgres:16", `old:${target}`, "{ external: true, name: x_y }", "npx quorum fill --stack prod db/old docker:x_y"],
    [
      "x/postgres:16",
      `old:${target}`,
      "{ driver_opts: { type: none, o: bind, device: ./pg } }",
      "npx quorum fill --stack prod db/data ./pg",
    ],
    [
      "postgres:16",
      `old:${target}`,
      "{ driver_opts: { type: cifs, device: //nas/pg } }",
      "to copy //nas/pg, mount it here, then: npx quorum fill --stack prod db/old",
    ],
  ])(
    "of %s in %s is reported with its destination, and the database keeps its password",
    (image, volume, declared, way) => {
      const { services, secrets, remarks } = translated(image, volume, declared);
      expect(remarks).toContainEqual(expect.stringContaining(way));
      expect(secrets).toEqual({ "services.db.secrets.env.POSTGRES_PASSWORD": "hunter22" });
      expect(JSON.stringify(services)).not.toContain("generated");
    },
  );

  it("is not expected in a new volume, whose database gets a new password", () => {
    const { secrets, remarks } = translated("postgres:16", `old:${target}`);
    expect([secrets, remarks]).toEqual([{}, []]);
  });

  it("names the options of an NFS share that it loses", () => {
    const { remarks } = translateText(`services: { media: { image: "x/media:1", volumes: ["films:/films"] } }
volumes: { films: { driver_opts: { type: nfs, o: "addr=192.0.2.10,rw,nolock,vers=3", device: ":/films" } } }
`);
    expect(remarks).toEqual([expect.stringMatching(/^films is mounted without the options nolock,vers=3;/)]);
  });

  it("on an NFS share stays there", () => {
    const { services, remarks } = translateText(`services:
  media: { image: "x/media:1", ports: [80], volumes: ["films:/films"] }
  index: { image: "x/index:1", ports: [80], volumes: ["films:/films"] }
volumes: { films: { driver_opts: { type: nfs, o: "addr=192.0.2.10,ro", device: ":/export/films" } } }
`);
    const films = { mountPath: "/films", nfs: { server: "192.0.2.10", path: "/export/films" }, readOnly: true };
    expect(services).toMatchObject({
      media: { volumes: { films }, podSecurity: "baseline" },
      index: { volumes: { films }, podSecurity: "baseline" },
    });
    expect(remarks).toEqual([]);
  });
});
