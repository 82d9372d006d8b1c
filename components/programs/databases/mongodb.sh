#!/bin/sh
ROOT_USER=$(setting MONGO_INITDB_ROOT_USERNAME)
ROOT_PASSWORD=$(setting MONGO_INITDB_ROOT_PASSWORD)
NEXT_PASSWORD=$(next_setting MONGO_INITDB_ROOT_PASSWORD)
HOME=${TMPDIR:-/tmp}
export ROOT_USER ROOT_PASSWORD NEXT_PASSWORD HOME

## Runs JavaScript as root, with mongosh or the shell of releases before 5.
js() {
  "$(command -v mongosh || command -v mongo)" --quiet --norc --host "$DATABASE_HOST" --port "$DATABASE_PORT" --eval "
    var env = (name) => (typeof process === 'undefined' ? _getEnv(name) : process.env[name]);
    var run = (command) => { var answer = db.adminCommand(command); if (!answer.ok) throw new Error(answer.errmsg); return answer; };
    var databases = () => run({ listDatabases: 1 }).databases.map((one) => one.name).filter((name) => !['admin', 'config', 'local'].includes(name));
    if (env('ROOT_USER') && !db.auth(env('ROOT_USER'), env('ROOT_PASSWORD'))) throw new Error('the password is rejected');
    $1; quit(0)" admin </dev/null
}

## The password is in a file, not in the arguments.
tool() {
  program=$1
  shift
  if [ -n "$ROOT_USER" ]; then
    printf "password: '%s'\n" "$(printf '%s' "$ROOT_PASSWORD" | sed "s/'/''/g")" >"$HOME/mongo.yaml"
    set -- "$@" --username "$ROOT_USER" --authenticationDatabase admin --config "$HOME/mongo.yaml"
  fi
  "$program" --host "$DATABASE_HOST" --port "$DATABASE_PORT" --archive "$@"
}

## Also ends the lock of a run that was killed. It fails if there is no lock, so if another run has ended this one's.
unlock="while (Number(run({ fsyncUnlock: 1 }).lockCount) > 0) {}"

## mongodump reads one collection after another, so writes wait until it has ended.
dump() {
  js "run({ fsync: 1, lock: true })" >&2
  tool mongodump
  js "$unlock" >&2
}

release() { js "$unlock" >/dev/null 2>&1 || true; }

## mongorestore leaves existing users as they are, so root keeps this cluster's password.
load() {
  # What the image's initialization has created.
  js "databases().forEach((name) => db.getSiblingDB(name).dropDatabase());
    run({ usersInfo: { forAllDBs: true } }).users.filter((one) => one.db !== 'admin' || one.user !== env('ROOT_USER'))
      .forEach((one) => db.getSiblingDB(one.db).dropUser(one.user))"
  tool mongorestore --stopOnError --numParallelCollections 1 --writeConcern '{w: 1, j: true}'
}

set_passwords() {
  [ -n "$ROOT_USER" ] || return 0
  change="run({ updateUser: env('ROOT_USER'), pwd: env('NEXT_PASSWORD') })"
  js "$change" >/dev/null 2>&1 || ROOT_PASSWORD=$NEXT_PASSWORD js "$change" >&2
}

try_passwords() {
  if (ROOT_PASSWORD=$NEXT_PASSWORD js "run({ ping: 1 })") >/dev/null 2>&1; then echo accepted; return; fi
  ROOT_USER='' js "run({ ping: 1 })" >&2
  echo rejected
}

count_rows() {
  js "databases().forEach((name) => db.getSiblingDB(name).getCollectionInfos({ type: 'collection' })
    .filter((one) => !one.name.startsWith('system.'))
    .forEach((one) => print(db.getSiblingDB(name).getCollection(one.name).countDocuments({}))))"
}
