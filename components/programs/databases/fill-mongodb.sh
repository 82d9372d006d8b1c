#!/bin/sh
## Follows fill.sh.
# shellcheck disable=SC2154

## mongorestore leaves existing users as they are, so they keep this cluster's passwords.
fill() {
  # The image creates no database, so an app need not use that of the variable. The users of a whole server refer to the names that it had.
  choose_target "$([ "$FILL_SCOPE" = server ] || setting MONGO_INITDB_DATABASE)" "$(js 'databases().forEach((name) => print(name))')"
  set --
  REPLACED=$FILL_DATABASES
  if [ "$source" != "$target" ]; then
    set -- --nsFrom "$source.*" --nsTo "$target.*"
    REPLACED=$target
  fi
  export FILL_SCOPE REPLACED
  js "databases().filter((name) => env('FILL_SCOPE') === 'server' || env('REPLACED').split('\n').includes(name))
    .forEach((name) => db.getSiblingDB(name).dropDatabase())" >&2
  tool mongorestore --stopOnError --numParallelCollections 1 --writeConcern '{w: 1, j: true}' "$@" <&3
}
