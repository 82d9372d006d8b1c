import { expect, it } from "vitest";
import { copySecrets } from "../../../components/programs/copy-secrets.mjs";

const secret = (data: object) => ({ metadata: { name: "db", labels: { a: "b" } }, type: "Opaque", data });

it("copies secrets to other namespaces, and logs no values", async () => {
  const stored = new Map<string, unknown>([["/api/v1/namespaces/apps/secrets/db", secret({ password: "eA==" })]]);
  const calls: string[] = [];
  const call = (method: string, url: string, body?: unknown) => {
    calls.push(`${method} ${url}`);
    if (method !== "GET") stored.set(method === "POST" ? `${url}/db` : url, body);
    const found = stored.get(url);
    return Promise.resolve(
      method === "GET" && found === undefined ? { status: 404, body: {} } : { status: 200, body: found },
    );
  };
  const run = () => copySecrets({ api: "", from: "apps", copies: [{ namespace: "more", names: ["db"] }], call });
  expect(await run()).toEqual(["more/db: created"]);
  expect(stored.get("/api/v1/namespaces/more/secrets/db")).toMatchObject({
    metadata: { namespace: "more", labels: { a: "b" } },
    data: { password: "eA==" },
  });
  expect(await run()).toEqual(["more/db: exists"]);
  stored.set("/api/v1/namespaces/apps/secrets/db", secret({ password: "eQ==" }));
  expect(await run()).toEqual(["more/db: changed"]);
  const refused = () => Promise.resolve({ status: 403, body: { kind: "Status", message: "forbidden", data: "eQ==" } });
  await expect(
    copySecrets({ api: "", from: "apps", copies: [{ namespace: "more", names: ["db"] }], call: refused }),
  ).rejects.toThrow(/^reading apps\/db: status 403: forbidden$/);
});
