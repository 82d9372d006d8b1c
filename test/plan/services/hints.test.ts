import { expect, it } from "vitest";
import { serviceHints } from "../../../src/plan/services/hints.ts";

const data = (mountPath: string) => ({ volumes: { data: { mountPath } } });

it.each([
  [{ image: "app", role: "web" }, []],
  [{ image: "nginx:1.29", role: "web" }, [/role is for images .* nginx:1\.29; .* remove role$/]],
  [{ image: "mysql:8", role: "db", ...data("/var/lib/mysql") }, [/remove role, and set user: 10001/]],
  [
    { image: "nginx:1.29", config: { "default.conf": "" } },
    [/hides the image's files there; .*\/etc\/nginx\/default\.conf/],
  ],
  [{ image: "nginx:1.29", config: { "/etc/nginx/a.conf": "" } }, []],
  [{ image: "postgres:17.2", ...data("/var/lib/postgresql/data") }, [/set env: \{ PGDATA: /]],
  [{ image: "pgvector/pgvector:0.8.1-pg17", ...data("/var/lib/postgresql/data") }, [/set env: \{ PGDATA: /]],
  [{ image: "postgres:18", ...data("/var/lib/postgresql") }, []],
  [
    { image: "postgres:18-alpine", ...data("/var/lib/postgresql/data") },
    [/does not start .* mountPath to .*postgresql$/],
  ],
  [{ image: "postgres:latest", ...data("/var/lib/postgresql/data") }, [/18 and later does not start/]],
  [{ image: "postgres:18", env: { PGDATA: "/var/lib/postgresql/data/x" }, ...data("/var/lib/postgresql/data") }, []],
  [{ image: "app", env: { PATTERN: "cost$$(x)" } }, [/PATTERN has \$\$, which Kubernetes converts to one/]],
])("%o", (service, expected) => {
  const hints = serviceHints({ nginx: service }, ["app"]);
  expect(hints).toHaveLength(expected.length);
  expected.forEach((pattern, index) => expect(hints[index]).toMatch(pattern));
});
