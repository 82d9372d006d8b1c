#!/bin/sh
## Precedes volume-backup.sh, whose variables and functions it uses. It reports what a run has moved, so that a command can wait as long
## as that grows, and it ends a run that has stalled.
# shellcheck disable=SC2154

children_of() { grep -ls "^PPid:[[:space:]]*$1\$" /proc/[0-9]*/status | cut -d / -f 3; }

kill_tree() {
  kill -STOP "$1" 2>/dev/null || return 0
  for child in $(children_of "$1"); do kill_tree "$child"; done
  kill -KILL "$1" 2>/dev/null || true
}

restic_below() {
  for child in $(children_of "$1"); do
    if [ "$(cat "/proc/$child/comm")" = restic ]; then echo "$child"; else restic_below "$child"; fi
  done
}

## Sets `moved` to a value that changes with any progress, and `state` to its description. `pid` is that of restic, if it can be measured.
## The kernel counts the bytes of files, pipes and sockets alike. The few with which restic renews its lock or retries are rounded off.
sample_progress() {
  pid=$(restic_below $$ | head -n 1)
  if [ -n "$pid" ] && { read -r _ got && read -r _ put; } <"/proc/$pid/io"; then
    moved="$pid $(((got + put) / 262144))"
    state="restic $(tr '\0' ' ' <"/proc/$pid/cmdline" | cut -d ' ' -f 2) has read $((got / 1048576)) MiB and written $((put / 1048576)) MiB"
  else
    pid='' moved='' state=''
  fi
  [ "$1" = load_database ] || return 0
  size=$(du -sm "$data" | cut -f 1)
  moved="$moved $size"
  state="${state:+$state; }the database has $size MiB"
}

## Runs in the background until the script ends. A server can build an index for hours without reading or writing, so a load never counts
## as stalled, and has the long limit. restic itself gives up on a store that fails during a load. $1: the step
report_progress() {
  set +e
  read -r self _ </proc/self/stat
  previous='' idle=0
  while sleep "$PROGRESS_SECONDS" && kill -0 $$; do
    sample_progress "$1"
    if [ "$moved" = "$previous" ]; then idle=$((idle + PROGRESS_SECONDS)); else idle=0; fi
    previous=$moved
    patience=@quietSeconds@
    if [ "$idle" -lt $((PROGRESS_SECONDS * 3)) ]; then
      [ "$idle" -gt 0 ] || echo "@progress@${state:-working on the files of the volume}"
    elif [ "$1" = load_database ]; then
      echo "@progress@$state; for $idle s it has waited for the store, or for a statement such as CREATE INDEX"
    elif [ -n "$pid" ]; then
      patience=${STALL_SECONDS:-@stallSeconds@}
      echo "@stalled@$state, but nothing for $idle s: check the store${DATABASE:+ and the locks of the database}"
    fi
    [ "$idle" -ge "$patience" ] || continue
    say "this step is stopped, as it has made no progress for $idle s"
    for each in $(children_of $$); do [ "$each" = "$self" ] || kill_tree "$each"; done
    idle=0
  done 2>/dev/null
}
