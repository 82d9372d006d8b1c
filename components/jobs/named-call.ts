import type { CallSettings } from "../../src/plan/jobs/index.ts";
import { withoutKeys } from "../../src/plan/util/index.ts";

/** The text of call.mjs in release 0.2.1. It never runs, and must not change. */
const releasedScript =
  '// Sends GET requests to a URL until the response is 2xx, and exits with 1 after the last attempt. Runs in a pod with Node.\nconst {\n  CALL_URL: url,\n  CALL_TIMEOUT_SECONDS,\n  CALL_RETRIES,\n  CALL_PAUSE_SECONDS,\n  CALL_LONGEST_PAUSE_SECONDS,\n} = process.env;\nconst attempts = Number(CALL_RETRIES) + 1;\n\nasync function call() {\n  // A redirect counts as a failure, like any response other than 2xx: only this URL was configured.\n  const answer = await fetch(url, {\n    redirect: "manual",\n    signal: AbortSignal.timeout(Number(CALL_TIMEOUT_SECONDS) * 1000),\n  });\n  // An incomplete body is a failure too.\n  await answer.arrayBuffer();\n  return answer;\n}\n\nfunction reason(error) {\n  if (error.name === "TimeoutError") return `no response within ${CALL_TIMEOUT_SECONDS} s`;\n  return error.cause?.code ?? error.cause?.message ?? error.message;\n}\n\nfor (let attempt = 1; ; attempt++) {\n  const began = performance.now();\n  const outcome = await call().then(\n    ({ ok, status }) => ({ ok, text: String(status) }),\n    (error) => ({ ok: false, text: reason(error) }),\n  );\n  const milliseconds = Math.round(performance.now() - began);\n  console.log(`GET ${url} attempt ${attempt} of ${attempts}: ${outcome.text} after ${milliseconds} ms`);\n  if (outcome.ok) break;\n  if (attempt === attempts) {\n    process.exitCode = 1;\n    break;\n  }\n  const pause = Math.min(Number(CALL_PAUSE_SECONDS) * 2 ** (attempt - 1), Number(CALL_LONGEST_PAUSE_SECONDS));\n  await new Promise((resolve) => setTimeout(resolve, pause * 1000));\n}\n';

/**
 * What a call adds to the name of a one-off Job. Released names include the script of that time, and another name would send the request
 * again, so the name does not follow the script or newer settings.
 */
export function namedCall(call: CallSettings | undefined): { readonly call?: object; readonly script?: string } {
  if (call === undefined) return {};
  return { call: withoutKeys({ ...call }, "onlyUnsent"), script: releasedScript };
}
