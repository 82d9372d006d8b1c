// Gives the stacks of pull requests their own repositories of the cluster's registry, which has no passwords, and no others.
import { createServer, request } from "node:http";
import { pipeline } from "node:stream";

const digest = "sha256:[0-9a-f]{64}";
const endpoint = `(?:tags/list|manifests/(?:${digest}|\\w[\\w.-]*)|blobs/${digest}|blobs/uploads/[0-9a-f-]*)`;
const parameters = ["digest", "_state", "n", "last"];

/** @param prefix of the allowed repositories, which continue with `-NUMBER/quorum/NAME` */
export function createProxy(registry, prefix) {
  const repository = `${prefix}-\\d+/quorum/[a-z0-9][a-z0-9._-]*`;
  const isOwn = (name) => new RegExp(`^${repository}$`).test(name);
  const allowed = new RegExp(`^/v2/(?:${repository}/${endpoint})?$`);

  async function serve(incoming, outgoing) {
    const { pathname, searchParams } = new URL(incoming.url, registry);
    if (pathname === "/v2/_catalog")
      return reply(outgoing, 200, { repositories: (await catalog(registry)).filter(isOwn) });
    if (!allowed.test(pathname))
      return reply(outgoing, 403, {
        errors: [{ code: "DENIED", message: `only ${prefix}-NUMBER/quorum/NAME is allowed` }],
      });
    // A mount copies a layer from another repository.
    const names = isOwn(searchParams.get("from")) ? [...parameters, "mount", "from"] : parameters;
    const url = new URL(pathname, registry);
    for (const name of names) if (searchParams.has(name)) url.searchParams.set(name, searchParams.get(name));
    forward(incoming, outgoing, url);
  }

  // A large layer may take longer than Node's default.
  return createServer({ requestTimeout: 0 }, (incoming, outgoing) => {
    serve(incoming, outgoing).catch(() => outgoing.destroy());
  });
}

function forward(incoming, outgoing, url) {
  const { method } = incoming;
  // The registry would also read a mount from the form in a POST.
  const hasBody = method === "PUT";
  const passed = hasBody ? ["content-type", "content-length"] : ["accept"];
  const headers = Object.fromEntries(Object.entries(incoming.headers).filter(([name]) => passed.includes(name)));
  const upstream = request(url, { method, headers }, (response) => {
    pipeline(response, outgoing.writeHead(response.statusCode, response.headers), () => undefined);
  });
  upstream.on("error", () => outgoing.destroy());
  if (hasBody) pipeline(incoming, upstream, () => undefined);
  else upstream.end();
}

async function catalog(registry, path = "/v2/_catalog") {
  const response = await fetch(new URL(path, registry));
  const { repositories } = await response.json();
  const next = /<(.+)>/.exec(response.headers.get("link") ?? "")?.[1];
  return next === undefined ? repositories : [...repositories, ...(await catalog(registry, next))];
}

function reply(outgoing, status, body) {
  outgoing.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}
