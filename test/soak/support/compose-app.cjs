// An app of a Compose file. `web` queues a note and shows all notes; `worker` stores each in the object store and in the database.
const { createServer } = require("node:http");
const { connect } = require("node:net");
const { DATABASE_URL, CACHE_HOST, FILES_URL, SIGNING_SECRET } = process.env;

/** Sends a request, and resolves to the answer once `isWhole` accepts it. */
const ask = (host, port, request, isWhole) =>
  new Promise((resolve, reject) => {
    let answer = "";
    const socket = connect(port, host, () => socket.write(request, "latin1"));
    socket.setEncoding("latin1").on("error", reject);
    socket.on("close", () => reject(new Error(`${host}: ${answer}`)));
    socket.on("data", (data) => {
      if (!isWhole((answer += data))) return;
      resolve(answer);
      socket.destroy();
    });
  });

/** The value of a command of Redis. */
const cache = async (command) =>
  (await ask(CACHE_HOST, 6379, `${command}\r\n`, (answer) => answer.endsWith("\r\n"))).split("\r\n")[1];

/** A query of PostgreSQL, after a sign-in with the password in clear text. */
function query(sql) {
  const { hostname, username, password } = new URL(DATABASE_URL);
  const message = (type, text) => `${type}\0\0\0${String.fromCharCode(text.length + 5)}${text}\0`;
  const request = message("", `\0\x03\0\0user\0${username}\0`) + message("p", password) + message("Q", sql);
  return ask(hostname, 5432, request, (answer) => answer.split("Z\0\0\0\x05").length > 2);
}

async function page(name) {
  if (name !== "") return cache(`RPUSH queue ${name}`);
  const names = (await query("select '<' || name || '>' from notes order by name")).match(/(?<=<)[a-z]+(?=>)/g) ?? [];
  const texts = await Promise.all(names.map(async (one) => (await fetch(`${FILES_URL}/${one}`)).text()));
  return `${SIGNING_SECRET}: ${await cache("GET done")} done; ${texts.join(", ")}`;
}

async function work() {
  const name = await cache("LINDEX queue 0");
  if (name === "") return;
  const { ok, status } = await fetch(`${FILES_URL}/${name}`, { method: "PUT", body: `${name}-text` });
  if (!ok) throw new Error(`the object store answered ${status}`);
  await query(`insert into notes values ('${name}')`);
  await cache("LPOP queue");
  await cache("INCR done");
}

const workOn = () =>
  void work()
    .catch(console.error)
    .then(() => setTimeout(workOn, 1000));
if (process.argv[2] === "worker") workOn();
else
  createServer((request, response) => {
    void page(request.url.slice(1))
      .catch(String)
      .then((text) => response.end(text));
  }).listen(3000);
