#!/bin/sh
## Precedes volume-backup.sh, whose variables and functions it uses. It has the steps of `backup fetch`, and the way back of `fill`.
# shellcheck disable=SC2154

## Keeps the pod as long as a command renews the file `wanted`, so that neither a long transfer is ended nor an abandoned pod stays.
await_fetch() {
  trap 'exit 0' TERM
  while sleep 600 & wait $! && rm "$work/wanted" 2>/dev/null; do :; done
}

## The last line describes the dump of the chosen snapshot, as JSON.
describe_dump() {
  open_source
  choose_snapshot
  [ -n "$(tag "$chosen" database)" ] ||
    fail 1 "snapshot $(field "$chosen" short_id) has files, not a dump: choose one with the tag dump (npx quorum backup list $VOLUME_TAG)"
  restic ls --no-lock --json "$(field "$chosen" id)" /dump >"$work/files"
  printf '{"snapshot":"%s","time":"%s","repository":"%s","database":"%s","bytes":%d}\n' "$(field "$chosen" id)" "$(time_of "$chosen")" \
    "${RESTIC_REPOSITORY##*/}" "$(tag "$chosen" database)" "$(sed -n 's/.*"name":"dump".*"size":\([0-9]*\).*/\1/p' "$work/files" | grep . || echo 0)"
}

## `kubectl exec` can lose the last output of a process that has ended, so this one stays until the command has all bytes.
## $1: the repository's name, $2: the snapshot's ID
send_dump() {
  RESTIC_REPOSITORY=${RESTIC_REPOSITORY%/*}/$1 restic dump --no-lock "$2" dump
  sleep 600
}

## Saves the files of a stopped service before `fill` replaces them.
save_volume() {
  [ -n "$(content)" ] || return 0
  list_snapshots || create_repository
  save_before_restore
  printf '{"snapshot":"%s"}' "$(saved_id)" >"${REPORT_PATH:-/dev/termination-log}"
}
