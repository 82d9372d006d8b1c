import { expect, it } from "vitest";
import { plainRequest } from "../../src/import/translate/plain-request.ts";

const sh = (script: string) => ["sh", "-c", script];

it.each([
  [["curl", "-f", "http://localhost/ok"], "http 80 /ok"],
  [["curl", "-fsSL", "-o", "/dev/null", "--max-time", "3", "https://127.0.0.1:8443"], "https 8443 /"],
  [["/usr/bin/curl", "--fail", "localhost:3000/health"], "http 3000 /health"],
  [sh("curl -f 'http://localhost:8080/up?a=1&b=2' > /dev/null 2>&1 || exit 1"), "http 8080 /up?a=1&b=2"],
  [sh("wget --no-verbose --tries=1 --spider http://localhost:3000/ || exit 1"), "http 3000 /"],
  [["wget", "-qO-", "http://[::1]:80/ping"], "http 80 /ping"],
  [["wget", "-q", "-T5", "-O", "/dev/null", "http://0.0.0.0:1/"], "http 1 /"],
])("the kubelet can send %j", (command, request) => {
  const { scheme, port, path } = plainRequest(command) ?? {};
  expect(`${scheme} ${port} ${path}`).toBe(request);
});

it.each([
  [["curl", "http://localhost/ok"]],
  [["curl", "-f", "-X", "POST", "http://localhost/ok"]],
  [["curl", "-fH", "Host: a", "http://localhost/ok"]],
  [["curl", "-f", "-u", "me:secret", "http://localhost/ok"]],
  [["curl", "-f", "http://db/ok"]],
  [["curl", "-f", "http://localhost/a", "http://localhost/b"]],
  [["wget", "--header=Host: a", "http://localhost/ok"]],
  [["wget", "--post-data=a", "http://localhost/ok"]],
  [sh("curl -s http://localhost:9200/ | grep -q ok")],
  [sh("curl -f http://localhost/a && curl -f http://localhost/b")],
  [sh("curl -f http://localhost:$PORT/")],
  [sh('curl -f "http://localhost:$PORT/"')],
  [["node", "-e", "fetch('http://localhost/')"]],
])("it cannot send %j", (command) => expect(plainRequest(command)).toBeUndefined());
