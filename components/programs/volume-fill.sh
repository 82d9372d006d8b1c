#!/bin/sh
## Copies a tar archive into a volume in steps: `check`, `copy` from standard input into a directory next to the data, `place`. The data
## only change in the last step, which renames files. `clean` removes the copy, and reverts a `place` that has not finished.
## For a dump, `duplicate` or `create` makes that directory, a server loads the dump there, and `measure` reports its size.
##
## DIRECTORY: destination in the volume. PGDATA_DIRECTORY: the same for a data directory of PostgreSQL. RELEASE: PostgreSQL's, if it is known.
set -eu
data=@data@
untouched=@untouched@
staging=$data/.quorum-fill
## While files are renamed: the path of the `target`, its earlier `files`, and `emptied` once all of them are there.
undo=$data/.quorum-fill-undo
fail() { echo "$*" >&2; exit "$untouched"; }
# shellcheck disable=SC2010
content() { [ ! -d "$1" ] || ls -A "$1" | grep -vxF -e lost+found -e .quorum-fill -e .quorum-fill-undo -e @id@ || true; }
check() {
  [ "$OVERWRITE" = yes ] || [ -z "$(content "$1")" ] ||
    fail "the volume has files already ($(content "$1" | head -n 5 | tr '\n' ' ' | sed 's/ $//')); --overwrite replaces them"
}
## The volume keeps its ID, and so continues its backups.
is_data() {
  case "${1##*/}" in lost+found | .quorum-fill | .quorum-fill-undo | @id@) return 1 ;; esac
  [ -e "$1" ] || [ -L "$1" ]
}
move() { for path in "$1"/* "$1"/.[!.]* "$1"/..?*; do ! is_data "$path" || mv "$path" "$2/"; done; }
## Files in a read-only directory cannot be deleted.
remove() { rm -rf "$1" 2> /dev/null || { chmod -R u+rwX "$1" && rm -rf "$1"; }; }
clean() {
  if [ -s "$undo/target" ]; then
    target=$(cat "$undo/target")
    if [ -e "$undo/emptied" ]; then
      move "$target" "$staging"
      rm "$undo/emptied"
    fi
    move "$undo/files" "$target"
    rm "$undo/target"
  fi
  remove "$undo"
  remove "$staging"
}
## A volume that is no whole file system shares its disk with the node, which evicts pods when that fills up. A copy of less than 1 % of the
## disk is not what fills it. $1: the copy's size in KiB, $2: how much of it is still to be written
require_room() {
  percent=@limit@
  ! grep -qs "^[^ ]* [^ ]* [^ ]* / $data " /proc/self/mountinfo || percent=100
  df -Pk "$data" | {
    read -r _
    read -r _ _ used free _
    [ "$1" -lt $(((used + free) / 100)) ] || [ $((used + $2)) -le $(((used + free) * percent / 100)) ] ||
      fail "the new data need $(($1 / 1024)) MiB or more beside the present ones, which would fill the disk beyond $percent %; enlarge it, or free some space"
  }
}

case "$1" in
  check)
    command -v tar > /dev/null || exit 127
    # The service may have written to the volume since then.
    [ "$OVERWRITE" = yes ] || [ ! -s "$undo/target" ] ||
      fail "an earlier run ended while it replaced the files, some of which are in ${undo##*/}/files; --overwrite starts again"
    clean
    check "$data/$DIRECTORY"
    ;;
  copy)
    mkdir "$staging"
    cd "$staging"
    if [ "$OWNERS" = keep ]; then tar --numeric-owner -xpf -; else tar -xpof -; fi
    ;;
  create) mkdir "$staging" ;;
  duplicate)
    size=$(du -sk "$data" 2> /dev/null | cut -f 1)
    require_room "$size" "$size"
    # The copy gets its name only once it is whole.
    mkdir -p "$undo/copy"
    for path in "$data"/* "$data"/.[!.]* "$data"/..?*; do ! is_data "$path" || cp -a "$path" "$undo/copy/"; done
    chmod "$(stat -c %a "$data")" "$undo/copy"
    mv "$undo/copy" "$staging"
    ;;
  measure)
    [ -d "$staging" ] || fail "the copy of the volume is incomplete; run the command again"
    size=$(du -sk "$staging" 2> /dev/null | cut -f 1)
    require_room "$size" 0
    echo "the database has $((size / 1024)) MiB" >&2
    ;;
  place)
    [ -n "$(content "$staging")" ] || fail "there are no files to copy"
    target=$data/$DIRECTORY
    if [ -f "$staging/PG_VERSION" ]; then
      release=$(cat "$staging/PG_VERSION")
      [ "${RELEASE:-$release}" = "$release" ] ||
        fail "the data are of PostgreSQL $release, but the service runs $RELEASE; load a dump instead, as docs/apps/dumps.md shows"
      target=$data/$PGDATA_DIRECTORY
    fi
    check "$target"
    mkdir -p "$undo/files" "$target"
    echo "$target" > "$undo/target"
    move "$target" "$undo/files"
    : > "$undo/emptied"
    move "$staging" "$target"
    # PostgreSQL rejects a directory that others can read.
    [ "$target" = "$data/" ] || chmod "$(stat -c %a "$staging")" "$target"
    rm "$undo/target"
    clean
    ;;
  clean) clean ;;
esac
