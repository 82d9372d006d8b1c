#!/bin/sh
## Copies a tar archive into a volume in steps: `check`, `copy` from standard input into a directory next to the data, `place`. The data
## only change in the last step, which renames files. `clean` removes the copy, and reverts a `place` that has not finished.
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
move() {
  for path in "$1"/* "$1"/.[!.]* "$1"/..?*; do
    case "${path##*/}" in lost+found | .quorum-fill | .quorum-fill-undo | @id@) continue ;; esac
    if [ -e "$path" ] || [ -L "$path" ]; then mv "$path" "$2/"; fi
  done
}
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
  place)
    [ -n "$(content "$staging")" ] || fail "there are no files to copy"
    target=$data/$DIRECTORY
    if [ -f "$staging/PG_VERSION" ]; then
      release=$(cat "$staging/PG_VERSION")
      [ "${RELEASE:-$release}" = "$release" ] ||
        fail "the data are of PostgreSQL $release, but the service runs $RELEASE; load a dump instead, as docs/apps/your-app.md shows"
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
