#!/bin/sh
## Follows a database's commands. `fill_database` loads a dump from elsewhere into a server that no client can reach, and that runs on a copy
## of the volume, so a failure needs no cleanup. Each database replaces `fill`, which reads the dump from descriptor 3.
##
## FILL_SCOPE: `server` if the dump replaces all databases. FILL_DATABASES: those that it names, one a line. FILL_INTO: the option --into.
# shellcheck disable=SC2034

fill() { load <&3; }

refuse() { echo "$*" >&2; exit 1; }
note() { echo "@note@$*" >&2; }
has_line() { printf '%s\n' "$1" | grep -qxF -e "$2"; }
listed() { printf '%s\n' "$1" | sed '$!s/$/,/' | tr '\n' ' ' | sed 's/ $//'; }

## Sets `target` to the app's database, and `source` to its name in the dump. `target` is empty if several keep their names, and the app's
## is not among them. $1: the database that the service's variables name, $2: those that the server has
choose_target() {
  target=${FILL_INTO:-$1} source=$FILL_DATABASES
  if [ "$(printf '%s\n' "$source" | wc -l)" -eq 1 ]; then
    if [ -z "$FILL_INTO" ] && [ "$FILL_SCOPE" != server ] && [ -n "$source" ] && has_line "$2" "$source"; then target=$source; fi
    target=${target:-$source}
    [ -n "$target" ] || refuse "neither the dump nor the service names a database; add --into DATABASE"
    note "the dump is in the database $target"
    return 0
  fi
  if [ -n "$target" ] && ! has_line "$source" "$target"; then
    [ -z "$FILL_INTO" ] && [ "$FILL_SCOPE" != server ] ||
      refuse "the dump has the databases $(listed "$source"), but not $target; dump only the app's database, or name it with --into to keep all names"
    target=
  fi
  source=$target
  note "the dump is in the databases $(listed "$FILL_DATABASES")"
}

fill_database() {
  exec 3<&0 </dev/null
  trap '[ ! -e "$TMPDIR/load-again" ] || exit @again@' EXIT
  await_server
  fill
  count_rows >"$TMPDIR/counts"
  tables=0 rows=0
  while read -r count; do tables=$((tables + 1)) rows=$((rows + count)); done <"$TMPDIR/counts"
  [ "$DATABASE" = custom ] || note "the server accepts this cluster's password, and has $rows rows in $tables tables"
  echo "@loaded@" >&2
}
