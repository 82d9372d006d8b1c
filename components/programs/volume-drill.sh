#!/bin/sh
## Precedes volume-backup.sh, whose variables and functions it uses. It keeps a drill from filling a disk that the scratch volume shares
## with a node or with other volumes, as a volume of local-path does. Sizes are in KiB.
# shellcheck disable=SC2120,SC2154

## Prints what can be added until the volume's file system is @limit@ % full. $1: -k for space, -i for inodes
room() {
  percent=@limit@
  df -P "$1" "$data" | { read -r _; read -r _ _ used free _; echo $(((used + free) * percent / 100 - used)); }
}

## Whether the volume is a whole, new file system, as a cloud's disk is. That has the size of the real volume, and may fill up.
has_own_disk() {
  grep -q "^[^ ]* [^ ]* [^ ]* / $data " /proc/self/mountinfo &&
    df -Pk "$data" | { read -r _; read -r _ size used _; [ $((used * 10)) -lt "$size" ]; }
}

## Empties the scratch volume when this container ends. If the container is killed, the volume is deleted with its Job.
free_on_exit() {
  trap '[ -z "${writer:-}" ] || kill_tree "$writer"; empty_volume || true' EXIT
  trap 'exit 143' TERM INT
}

## Compares the chosen snapshot with the room before anything is written. If it does not fit, the file `shortage` has the reason.
measure() {
  rm -f "$work/shortage" "$work/shared"
  ! has_own_disk || return 0
  touch "$work/shared"
  stats=$(restic stats --no-lock --json "$(field "$chosen" id)") || fail 1 "the snapshot's size cannot be read: check the repository (npx quorum backup check $VOLUME_TAG)"
  bytes=$(printf '%s\n' "$stats" | sed -n 's/.*"total_size":\([0-9]*\).*/\1/p')
  files=$(printf '%s\n' "$stats" | sed -n 's/.*"total_file_count":\([0-9]*\).*/\1/p')
  # What a server needs to start without data.
  case ${DATABASE:-} in "" | custom) server=0 ;; postgres) server=65536 ;; *) server=524288 ;; esac
  # A dump lacks the indexes, so its snapshot has the size of the database as a tag. Those of earlier releases do not.
  needed=$(tag "$chosen" kib)
  needed=${needed:-$((bytes / 1024 + ${files:-0} * 4))}
  [ "$needed" -ge "$server" ] || needed=$server
  space=$(room -k)
  # A file system without a fixed number of inodes reports none.
  inodes=$(room -i 2>/dev/null || echo 0)
  if [ "$needed" -gt "$space" ]; then
    echo "the copy needs $((needed / 1024 + 1)) MiB, but the disk has room for $((space > 0 ? space / 1024 : 0)) MiB until it is @limit@ % full" >"$work/shortage"
  elif [ "$inodes" -ne 0 ] && [ "${files:-0}" -gt "$inodes" ]; then
    echo "the copy has $files files, but the disk has no room for as many inodes" >"$work/shortage"
  else
    return 0
  fi
  [ -n "${DATABASE:-}" ] || end_partial
  # Only a failure keeps the pod from starting the server.
  [ "$server" -le "$space" ] || { ALLOW_PARTIAL=never; end_partial; }
}

is_partial() { [ "$MODE" = drill ] && [ -e "$work/shortage" ]; }

## Runs a command that writes to the volume. A drill stops it at the limit, as the size is an estimate, and others write to the disk too.
watching_disk() {
  if [ "$MODE" != drill ] || [ ! -e "$work/shared" ]; then "$@"; return; fi
  "$@" &
  writer=$!
  while kill -0 "$writer" 2>/dev/null; do
    if [ "$(room -k)" -lt 0 ]; then
      kill_tree "$writer"
      writer=
      empty_volume || true
      echo "the copy was stopped, as the disk had no more room below @limit@ %" >"$work/shortage"
      return 0
    fi
    sleep 0.1
  done
  set -- "$writer"
  writer=
  wait "$1"
}

## Ends a drill without room, after the checks that need none. $1: what has been checked instead of reading the snapshot
end_partial() {
  [ $# -gt 0 ] || is_readable "$(field "$chosen" id)" "$(tag "$chosen" secrets)" ||
    fail 1 "snapshot $(field "$chosen" short_id) cannot be read completely: check the repository (npx quorum backup check $VOLUME_TAG)"
  say "partial drill: $(cat "$work/shortage")"
  say "${1:-every byte of the snapshot is readable, but it was not restored}"
  case ${ALLOW_PARTIAL:-no} in
    yes) exit 0 ;;
    no) accept="; to accept this check, set quorum:backup.drill.allowPartial to true" ;;
  esac
  fail @partial@ "for a whole drill, enlarge the disk, or set quorum:backup.drill.className to a class on another one${accept:-}"
}
