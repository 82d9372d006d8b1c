// Sends a GET request to a URL, and exits with 1 unless an attempt gets a 2xx response. Runs in a pod with Node.
// It does not use fetch, which gives up after 300 s, and does not tell whether a request was sent.
import http from "node:http";
import https from "node:https";

const {
  CALL_URL: url,
  CALL_TIMEOUT_SECONDS,
  CALL_RETRIES,
  CALL_ONLY_UNSENT,
  CALL_PAUSE_SECONDS,
  CALL_LONGEST_PAUSE_SECONDS,
} = process.env;
const attempts = Number(CALL_RETRIES) + 1;
const connectSeconds = 10;

/** The bodies with which Envoy says that it got no connection to a pod. */
const unconnected =
  /^no healthy upstream|^upstream connect error.* reset reason: ((remote |local )?connection (failure|timeout)|overflow)/;

/** Whether the pod's own sidecar has answered. It adds the upstream's time to each response of a service, which may relay such a body. */
function isUnconnected({ statusCode, headers }, body) {
  const isOfSidecar = headers.server === "envoy" && headers["x-envoy-upstream-service-time"] === undefined;
  return statusCode === 503 && isOfSidecar && unconnected.test(body);
}

/** One attempt: whether it has succeeded, what happened, and whether the request may have reached the service. */
function call() {
  return new Promise((resolve) => {
    let isConnected = false;
    const headers = { accept: "*/*", "user-agent": "node" };
    const request = (url.startsWith("https:") ? https : http).get(url, { agent: false, headers });
    const end = (ok, text, isSent = isConnected) => {
      resolve({ ok, text, isSent });
      clearTimeout(responseTimer);
      clearTimeout(connectTimer);
      request.destroy();
    };
    const failAfter = (seconds, what) => setTimeout(() => end(false, `no ${what} within ${seconds} s`), seconds * 1000);
    const responseTimer = failAfter(Number(CALL_TIMEOUT_SECONDS), "response");
    const connectTimer = failAfter(connectSeconds, "connection");
    const fail = (error) => end(false, error.code ?? error.message);
    request.on("error", fail);
    request.on("socket", (socket) =>
      socket.once("connect", () => {
        isConnected = true;
        clearTimeout(connectTimer);
        // Firewalls forget a connection that is silent for minutes.
        socket.setKeepAlive(true, 60_000);
      }),
    );
    request.on("response", (response) => {
      const { statusCode } = response;
      let start = "";
      response.on("data", (chunk) => (start += start.length < 500 ? chunk.toString("utf8", 0, 500) : ""));
      // An incomplete body is a failure, and so is a redirect: only this URL was configured.
      response.on("error", fail);
      response.on("end", () => {
        if (isUnconnected(response, start)) end(false, "503 (the sidecar has no connection to the service)", false);
        else end(statusCode >= 200 && statusCode < 300, String(statusCode));
      });
    });
  });
}

for (let attempt = 1; ; attempt++) {
  const began = performance.now();
  const { ok, text, isSent } = await call();
  const milliseconds = Math.round(performance.now() - began);
  console.log(`GET ${url} attempt ${attempt} of ${attempts}: ${text} after ${milliseconds} ms`);
  if (ok) break;
  const isFinal = isSent && CALL_ONLY_UNSENT === "true";
  if (isFinal && attempt < attempts)
    console.log("the request may have reached the service, so it is not repeated; if that is safe, set callRetries");
  if (isFinal || attempt === attempts) {
    process.exitCode = 1;
    break;
  }
  const pause = Math.min(Number(CALL_PAUSE_SECONDS) * 2 ** (attempt - 1), Number(CALL_LONGEST_PAUSE_SECONDS));
  await new Promise((resolve) => setTimeout(resolve, pause * 1000));
}
