// Redirects a process's requests for binaries and images to fake publishers on loopback; see publishers.ts.
const { at, hosts } = JSON.parse(process.env.QUORUM_BENCH_PUBLISHERS);
const { fetch } = globalThis;
globalThis.fetch = (resource, options) => {
  const url = typeof resource === "string" || resource instanceof URL ? new URL(resource) : undefined;
  const isPublished = url !== undefined && hosts.includes(url.host);
  return fetch(isPublished ? `${at}/${url.host}${url.pathname}${url.search}` : resource, options);
};
