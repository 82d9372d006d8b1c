#!/bin/sh
## What the pods of backups, restores and drills run, by MODE. POSIX shell, as restic's image has no other; for a database it also runs in
## the database's image. An argument names a step that another container or process runs.
##
## Older backups are removed last, once the new one is written and the repository is checked: a run that fails anywhere leaves all of them.
## A snapshot that lacks files is marked, so that it replaces no complete one. docs/runbooks/volume-backup.md lists the tags.
## The store may refuse any deletion, so each goes through `deleting`, and no result depends on one.
## A restore deletes nothing until it has read both the snapshot to restore and a new one of the volume's content.
set -eu
data=${VOLUME_PATH:-@data@}
marker=$data/@marker@
work=${TMPDIR:-/tmp}
PATH=$work/bin:$PATH
export TZ=UTC
created=
lost=
refused=
say() { echo "volume-backup: $*"; }
## A volume that an earlier restore has left incomplete does not count as untouched.
fail() {
  code=$1
  shift
  echo "volume-backup: $*${lost:+; $lost}" >&2
  [ "$code" != @untouched@ ] || [ ! -e "$marker" ] || code=1
  # Kubernetes must not retry this run, as the next one would succeed without a word of the loss.
  [ -z "$lost" ] || code=@lostBackups@
  exit "$code"
}
RESTIC_CACHE_DIR=$work/cache
export RESTIC_CACHE_DIR
[ -z "${CA_CERTIFICATE:-}" ] || export RESTIC_CACERT="$CA_CERTIFICATE"
## Images of databases trust no CA.
[ ! -e "$work/ca.crt" ] || export SSL_CERT_FILE="$work/ca.crt"
# shellcheck disable=SC2010
content() { ls -A "$data" | grep -vxF -e lost+found -e @marker@ -e @id@ || true; }

## Exit code 11: the repository is locked, perhaps by a run that was killed.
locking() { restic "$@" || { code=$?; [ "$code" -eq 11 ] || return "$code"; restic unlock && restic "$@"; }; }

## Runs a command of restic that deletes files, unless pruning is off or the store has refused that. It must follow a backup of the same
## run: a store that cannot even delete locks still has the lock of that, so it gets no exclusive lock, which would stop all later backups.
deleting() {
  [ "${PRUNE:-yes}" = yes ] && [ -z "$refused" ] || return 0
  code=0
  locking "$@" >"$work/deleted" 2>&1 || code=$?
  sed '/^Remove(<.*>) failed/q' "$work/deleted"
  # restic can exit with 0 although it has left a snapshot as it was.
  if grep -q '^Remove(<.*>) failed' "$work/deleted"; then
    refused=yes
  elif [ "$code" -ne 0 ] || grep -q '^unable to ' "$work/deleted"; then
    return 1
  fi
}

## A snapshot is one line of JSON.
field() { printf '%s\n' "$1" | sed -n "s/.*\"$2\":\"\([^\"]*\)\".*/\1/p"; }
tag() { printf '%s\n' "$1" | sed -n "s/.*\"$2=\([^\"]*\)\".*/\1/p"; }
time_of() { field "$1" time | sed 's/T/ /' | cut -c 1-19; }
tagged() { grep "\"tags\":\[[^]]*$1" "$work/snapshots" || true; }
## Prints the snapshots that are not dated in the future. The clocks of two nodes may differ by five minutes.
until_now() {
  limit=$(date -d "@$(($(date +%s) + 300))" '+{"time":"%Y-%m-%dT%H:%M:%S')
  # shellcheck disable=SC3012
  while IFS= read -r line || [ -n "$line" ]; do [ "$line" \> "$limit" ] || printf '%s\n' "$line"; done
}
## Only complete backups have the tag SERVICE/VOLUME. One that a wrong clock has dated in the future only counts if there is no other.
latest() { { tagged / | tail -n 1; tagged / | until_now; } | tail -n 1; }
warn_of_future() {
  last=$(tagged / | tail -n 1)
  [ "$last" = "$(latest)" ] ||
    say "warning: snapshot $(field "$last" short_id) is dated $(time_of "$last") UTC, in the future, so it does not count as the latest: check the clocks of the nodes"
}

## restic tries a store that is unreachable, or rejects its key, for 15 minutes. Sets `said` to its last error.
with_timeout() {
  status=0
  began=$(date +%s)
  timeout "${OPEN_SECONDS:-90}" restic "$@" >"$work/output" 2>"$work/error" || status=$?
  said=$(grep -vE 'context canceled|signal terminated' "$work/error" | tail -n 2)
  # The exit code of a timeout differs between BusyBox and GNU.
  [ "$status" -eq 0 ] || [ $(($(date +%s) - began)) -lt "${OPEN_SECONDS:-90}" ] ||
    fail @untouched@ "the repository could not be opened within ${OPEN_SECONDS:-90} s: check repository, environment and outbound of quorum:backup: $said"
  [ "$status" -ne 12 ] || fail @untouched@ "the password of quorum:backup is wrong for this repository: set the one that it was created with"
  return "$status"
}

## Oldest first. The marks go to their own file, each as its tag, the ID of the marked snapshot, and its own ID.
list_snapshots() {
  : >"$work/snapshots"
  : >"$work/marks"
  with_timeout snapshots --json --no-lock || return
  sed 's/{"time"/\n&/g' "$work/output" >"$work/listed"
  sed -n 's/.*"tags":\["mark","\([a-z-]*\)=\([0-9a-f]\{8,\}\)".*"id":"\([0-9a-f]*\)".*/\1 \2 \3/p' "$work/listed" >"$work/marks"
  sed -n 's|^incomplete \([^ ]*\).*|/"id":"\1/s/"tags":[^]]*/"tags":["incomplete"/|p' "$work/marks" >"$work/edits"
  sed -e '/"tags":\["mark",/d' -f "$work/edits" "$work/listed" >"$work/snapshots"
}

## `restic tag` deletes the snapshot that it changes, so a small snapshot stands for the tag until that succeeds. $1: the tag, $2: the ID
mark() {
  ! grep -q "^$1 $2" "$work/marks" || return 0
  snapshot "mark,$1=$2" --stdin-filename mark --stdin-from-command -- echo "$1 $2" >/dev/null
  list_snapshots
}

## Turns the marks into tags, by which restic decides what it keeps. A refused attempt has left a tagged copy beside the original.
apply_marks() {
  while read -r kind marked self; do
    if ! grep -q "\"id\":\"$marked" "$work/snapshots"; then
      :
    elif grep -q "\"original\":\"$marked" "$work/snapshots"; then
      deleting forget --quiet "$marked" || return
    elif [ "$kind" = incomplete ]; then
      deleting tag --quiet --set incomplete "$marked" || return
    else
      deleting tag --quiet --add "$kind" "$marked" || return
    fi
    deleting forget --quiet "$self" || return
  done <"$work/marks"
}

## Fails if there is a repository, or if the store rejects the request.
create_repository() {
  before=$said
  with_timeout init || fail @untouched@ "there is no repository, and none can be created: $before; $said"
  created=yes
  say "created the repository"
}

open_repository() {
  list_snapshots && return 0
  case $MODE in backup | identify) create_repository ;; *) fail @untouched@ "the repository cannot be opened: $said" ;; esac
}

## Of the repositories in SOURCES, opens the one with the latest backup; without SOURCES, the volume's own.
open_source() {
  [ -n "${SOURCES:-}" ] || { open_repository; return; }
  own=$RESTIC_REPOSITORY
  for name in $SOURCES; do
    RESTIC_REPOSITORY=${own%/*}/$name
    if list_snapshots && [ -n "$(latest)" ]; then echo "$(time_of "$(latest)") $name"; fi
  done >"$work/sources"
  name=$(sort "$work/sources" | tail -n 1 | cut -d ' ' -f 3)
  [ -n "$name" ] || fail @untouched@ "quorum:backup.repository has no backups in: $SOURCES; check the names after --from"
  RESTIC_REPOSITORY=${own%/*}/$name
  open_repository
}

## Whether the volume is newer than a snapshot that has no ID. Only a command knows the age of the claim; a scheduled run looks for an
## older file, unless it reads a clone and so would look each time.
is_newer_than() {
  touch -d "$(time_of "$1")" "$work/then"
  [ -z "$(find "$data" ! -newer "$work/then" ! -name lost+found 2>/dev/null | head -n 1)" ] || return 1
  if [ -z "${CLAIM_CREATED:-}" ]; then
    [ -n "${WRITABLE_PATH:-}" ]
  else
    # Some programs replace all of their files; databases do not.
    [ -n "${DATABASE:-}" ] || [ "$(printf '%s\n' "$(field "$1" time)" "$CLAIM_CREATED" | sort | tail -n 1)" = "$CLAIM_CREATED" ]
  fi
}

## Sets `id` to the volume's ID. Fails unless the latest backup is of this volume: a database fills a new volume at its first start.
identify_volume() {
  [ ! -e "$marker" ] || fail 1 "a restore of this volume is incomplete: run it again (npx quorum backup restore $VOLUME_TAG --snapshot $(cat "$marker") --yes), which first saves the present files as before-restore"
  last=$(latest)
  id=$(cat "$data/@id@" 2>/dev/null || true)
  other=no
  if [ -n "$last" ]; then
    theirs=$(tag "$last" volume)
    if [ -z "$(content)" ]; then
      other=empty
    elif [ -n "$theirs" ]; then
      [ "$theirs" = "$id" ] || other=new
    elif [ -z "$id" ] && is_newer_than "$last"; then
      other=new
    fi
  fi
  if [ "$other" != no ] && [ "${REPLACE:-no}" != yes ]; then
    fail @newVolume@ "this volume is $other, but $VOLUME_TAG has backups, the latest of $(time_of "$last") UTC: restore them (npx quorum backup restore $VOLUME_TAG --overwrite), or continue with this volume (npx quorum backup run $VOLUME_TAG --replace)"
  fi
  # A file in an empty volume would keep some programs from initializing it.
  if [ -z "$id" ] && [ -n "$(content)" ] && [ -n "${WRITABLE_PATH:-}" ]; then
    id=$(cat /proc/sys/kernel/random/uuid)
    { echo "$id" >"$WRITABLE_PATH/@id@"; } 2>/dev/null || id=
  fi
  if [ "$other" != no ]; then
    mark previous-volume "$(field "$last" id)"
    say "the latest backup of the previous volume is kept, with the tag previous-volume"
  fi
}

## Saves the generated Secrets unless a snapshot has these values, and sets `secrets` to that snapshot's tag. These snapshots are never removed.
save_secrets() {
  secrets=
  [ -n "${SECRETS_PATH:-}" ] || return 0
  for file in "$SECRETS_PATH"/*/*; do
    [ ! -e "$file" ] || echo "${file#"$SECRETS_PATH"/} $(base64 <"$file" | tr -d '\n')"
  done >"$work/secrets"
  [ -s "$work/secrets" ] || return 0
  secrets=$(cat "$RESTIC_PASSWORD_FILE" "$work/secrets" | sha256sum | cut -c 1-16)
  [ -n "$(tagged "\"secrets\",\"secrets=$secrets\"")" ] ||
    locking backup --quiet --host "$HOST_TAG" --tag "secrets,secrets=$secrets,format=@format@" --stdin-filename secrets --stdin-from-command -- cat "$work/secrets"
}

## $1: its first tags
snapshot() {
  tags=$1,format=@format@${id:+,volume=$id}${secrets:+,secrets=$secrets}${RELEASE_TAGS:+,$RELEASE_TAGS}
  shift
  code=0
  locking backup --host "$HOST_TAG" --tag "$tags" "$@" >"$work/saved" || code=$?
  cat "$work/saved"
  return "$code"
}
saved_id() { sed -n 's/^snapshot \([0-9a-f]*\) saved.*/\1/p' "$work/saved"; }

back_up_files() {
  cd "$data"
  snapshot "$1" --exclude "$data/lost+found" --exclude "$marker" --exclude "$data/@id@" .
}

## restic saves no snapshot if the command fails.
back_up_dump() {
  trap 'sh "$0" release' EXIT
  trap 'exit 143' TERM INT
  kib=$(du -sk "$data" 2>/dev/null | cut -f 1)
  snapshot "$VOLUME_TAG,dump,database=$DATABASE${kib:+,kib=$kib}" --stdin-filename dump --stdin-from-command -- sh "$0" dump &
  wait $! || return $?
  trap - EXIT TERM INT
}

check_repository() {
  set -- check --no-lock
  [ "$CHECK_PERCENT" -eq 0 ] || set -- "$@" "--read-data-subset=$CHECK_PERCENT%"
  restic "$@" || fail 1 "the repository is damaged, so no backup is deleted: restore what is readable, and create a new repository"
}

## Prints the tags of the dumps before migrations that are kept: the first and the last attempt after each of the three latest releases.
spared_tags() {
  tagged '"before-release-' | sed 's/.*"\(before-release-[0-9]*\)".*"after=\([0-9]*\)".*/\2 \1/' >"$work/attempts"
  for after in $(cut -d ' ' -f 1 "$work/attempts" | uniq | tail -n 3); do
    grep "^$after " "$work/attempts" | cut -d ' ' -f 2 | sed -n '1p;$p'
  done
}

## Each call of restic derives the key again, which takes half a second.
remove_old() {
  apply_marks
  for kind in incomplete before-restore; do
    [ "$(tagged "\"$kind\"" | wc -l)" -le 3 ] || deleting forget --host "$HOST_TAG" --tag "$kind" --group-by host --keep-last 3 --keep-within 48h
  done
  [ "$(tagged / | wc -l)" -ge "$KEEP_LAST" ] || return 0
  # With claimName, earlier snapshots can have another SERVICE/VOLUME.
  set -- --tag "$VOLUME_TAG"
  for name in $(tagged / | sed 's/.*"tags":\[\([^]]*\).*/\1/' | tr -d '"' | tr , '\n' | grep / | sort -u); do set -- "$@" --tag "$name"; done
  for name in $(spared_tags); do set -- "$@" --keep-tag "$name"; done
  deleting forget --host "$HOST_TAG" "$@" --group-by host --keep-within 48h --keep-tag previous-volume \
    --keep-last "$KEEP_LAST" --keep-daily "$KEEP_DAILY" --keep-weekly "$KEEP_WEEKLY" --keep-monthly "$KEEP_MONTHLY"
  # `forget --prune` would go on to delete the data of snapshots that the store has kept.
  ! grep -qs '^remove [0-9]* snapshots' "$work/deleted" || deleting prune
}

backup() {
  open_repository
  if [ -n "$created" ] && [ -e "$data/@id@" ] && [ "${FIRST_BACKUP:-no}" != yes ]; then
    lost="this volume was backed up before, but its repository was missing: the earlier backups are lost, unless quorum:backup.repository has changed"
  fi
  warn_of_future
  identify_volume
  [ -n "$(content)" ] || { say "the volume is empty: nothing is saved"; return 0; }
  save_secrets || fail 1 "the generated Secrets could not be saved; older backups are kept"
  status=0
  if [ -n "${DATABASE:-}" ]; then back_up_dump || status=$?; else back_up_files "$VOLUME_TAG" || status=$?; fi
  if [ "$status" -eq 3 ]; then
    mark incomplete "$(saved_id)"
    apply_marks
    # The unreadable files may be in the repository already, where they could be damaged.
    check_repository
    fail 1 "some data could not be read, so the snapshot is marked as incomplete; older ones are kept"
  fi
  [ "$status" -eq 0 ] || fail 1 "the backup failed with exit code $status, so there is no new snapshot; older ones are kept"
  # A deployment waits for this run, so the next scheduled one checks and prunes.
  [ -n "${RELEASE_TAGS:-}" ] || { check_repository; remove_old; }
  note=${refused:+; warning: the store refuses to delete older backups, so it grows: set quorum:backup.prune to false, or allow its key to delete}
  if [ -n "${DATABASE:-}" ]; then say "saved a dump of the database$note"; else say "saved the files$note"; fi
}

## Sets `chosen` to the snapshot that SNAPSHOT names.
choose_snapshot() {
  if [ "$SNAPSHOT" = latest ]; then
    warn_of_future
    chosen=$(latest)
  elif [ "${SNAPSHOT#before-release-}" != "$SNAPSHOT" ]; then
    chosen=$(tagged "\"$SNAPSHOT\"" | tail -n 1)
  else
    chosen=$(grep -F "\"id\":\"$SNAPSHOT" "$work/snapshots" | grep -vF '"secrets",' || true)
  fi
  [ -n "$chosen" ] || fail @untouched@ "there is no snapshot $SNAPSHOT of $VOLUME_TAG (npx quorum backup list $VOLUME_TAG)"
  [ "$(printf '%s\n' "$chosen" | wc -l)" -eq 1 ] || fail @untouched@ "several snapshots start with $SNAPSHOT: give more of the ID"
  format=$(tag "$chosen" format)
  readable=@format@
  [ "${format:-1}" -le "$readable" ] || fail @untouched@ "the snapshot has format $format, but this release reads up to $readable: use a newer quorum"
}

## For the command that started the pod. $1: whether the database accepted this cluster's passwords
report() {
  printf '{"snapshot":"%s","time":"%s","repository":"%s","secrets":"%s","login":%s}' "$(field "$chosen" id)" "$(field "$chosen" time)" \
    "${RESTIC_REPOSITORY##*/}" "$(tag "$chosen" secrets)" "$1" >"${REPORT_PATH:-/dev/termination-log}"
}

## A restored volume continues the backups of its own repository.
finish_restore() {
  [ -z "$id" ] || { echo "$id" >"$data/@id@"; } 2>/dev/null || true
  sync
  rm "$marker"
}

## Reads every byte of a snapshot from the store, which `restic check` does not. $1: its ID, $2: the tag of its generated Secrets, if any
is_readable() {
  # The cache has what this run has written, even if the store has lost it.
  rm -rf "$RESTIC_CACHE_DIR"
  restic dump --no-lock "$1" / >/dev/null || return 1
  [ -z "$2" ] || restic dump --no-lock --tag "secrets,secrets=$2" latest secrets >/dev/null
}

## A command runs this before it stops the service, and gives the snapshot's ID to the restore as VERIFIED.
verify_chosen() {
  is_readable "$(field "$chosen" id)" "$(tag "$chosen" secrets)" ||
    fail @untouched@ "snapshot $(field "$chosen" short_id) cannot be read completely, so nothing is replaced: choose another with --snapshot ID (npx quorum backup list $VOLUME_TAG), or restore its readable files into an empty claim with --into CLAIM"
}

## Saves the volume's content, also that of an incomplete restore, as a service may have written to it since. restic reuses the data that
## the repository has, damaged or not, so the new snapshot is read too.
save_before_restore() {
  say "backing up the current content as before-restore"
  id=
  kinds="before-restore"
  [ ! -e "$marker" ] || kinds="before-restore,resumed"
  { save_secrets && back_up_files "$kinds"; } || fail @untouched@ "the current content could not be backed up, so nothing is replaced"
  is_readable "$(saved_id)" "$secrets" || {
    deleting forget --quiet "$(saved_id)" || true
    fail @untouched@ "the repository is damaged, and the backup of the current content cannot be read, so nothing is replaced: restore into an empty claim with --into CLAIM"
  }
  say "snapshot $(saved_id) has the content from before this run, and is readable"
}

## Files in a read-only directory cannot be deleted.
empty_volume() {
  set -- "$data" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name @marker@
  find "$@" -exec rm -rf {} + 2>/dev/null || { find "$@" -type d -exec chmod -R u+rwX {} + && find "$@" -exec rm -rf {} +; }
}

## Replaces the volume's content with the snapshot's files; for a dump, it only empties the volume.
restore() {
  target=$RESTIC_REPOSITORY
  open_source
  if [ "$MODE" = drill ] && [ -z "${DATABASE:-}" ] && ! grep -q '"id"' "$work/snapshots"; then
    say "the repository has no snapshot, as the volume has been empty: nothing is restored"
    exit 0
  fi
  choose_snapshot
  engine=$(tag "$chosen" database)
  [ -z "$engine" ] || [ "$engine" = "${DATABASE:-}" ] ||
    fail @untouched@ "the snapshot is a dump of $engine, but the backup of $VOLUME_TAG is ${DATABASE:-files}: set its key backup to that of the source, and run npx quorum up"
  [ -e "$marker" ] || [ -z "$(content)" ] || [ "$OVERWRITE" = yes ] ||
    fail @untouched@ "the volume is not empty ($(content | head -n 5 | tr '\n' ' ')…): --overwrite backs it up as before-restore, then replaces it"
  # An empty volume has nothing to lose, and gets the readable files of a damaged snapshot.
  [ -z "$(content)" ] || [ "${VERIFIED:-}" = "$(field "$chosen" id)" ] || verify_chosen
  source=$RESTIC_REPOSITORY
  RESTIC_REPOSITORY=$target
  [ "$source" = "$target" ] || list_snapshots || create_repository
  [ ! -e "$marker" ] || say "resuming an incomplete restore"
  [ -z "$(content)" ] || save_before_restore
  id=$(tag "$(latest)" volume)
  [ -n "$id" ] || id=$(cat /proc/sys/kernel/random/uuid)
  RESTIC_REPOSITORY=$source
  [ "$MODE" != drill ] || { measure; free_on_exit; }
  echo "$SNAPSHOT" >"$marker"
  empty_volume
  is_partial || say "restoring snapshot $(field "$chosen" short_id) of $(time_of "$chosen") UTC"
  if [ -z "$engine" ] && ! is_partial; then
    watching_disk restic restore "$(field "$chosen" id)" --target "$data" --verify --no-lock ||
      fail 1 "the restore failed, so the volume is incomplete; fix the cause and run it again"
    is_partial || say "the restored files match the snapshot"
  fi
  if [ -z "${DATABASE:-}" ]; then
    ! is_partial || end_partial
    finish_restore
    report null
  else
    printf '%s\n' "$chosen" "$id" "${source##*/}" >"$work/chosen"
    # Some servers initialize only an empty directory; the next container marks the volume again.
    [ -z "$engine" ] || [ "${NEEDS_EMPTY_VOLUME:-yes}" = no ] || rm "$marker"
    ! is_partial || rm -f "$marker"
    trap - EXIT
  fi
}

## For a container of the database's image.
copy_restic() {
  mkdir -p "$work/bin"
  [ -x "$work/bin/restic" ] || cp "$(command -v restic)" "$work/bin/"
  [ ! -e /etc/ssl/certs/ca-certificates.crt ] || cp /etc/ssl/certs/ca-certificates.crt "$work/ca.crt"
}

## $1: the database's function that reads the dump. If it fails, it can ask for a second attempt, with the reason in the file load-again.
load_dump() {
  rm -f "$work/whole" "$work/load-again"
  # The shell has no pipefail, and a client takes a cut dump for a whole one.
  { restic dump --no-lock "$(field "$chosen" id)" dump && touch "$work/whole"; } | SECOND_ATTEMPT=${2:-} sh "$0" "$1" && [ -e "$work/whole" ] && return
  [ -e "$work/load-again" ] && say "$(cat "$work/load-again")" && load_dump "$1" yes
}

## Runs once the database's server accepts connections.
load_database() {
  [ "$MODE" != drill ] || free_on_exit
  { read -r chosen; read -r id; read -r name; } <"$work/chosen"
  RESTIC_REPOSITORY=${RESTIC_REPOSITORY%/*}/$name
  echo "$SNAPSHOT" >"$marker"
  sh "$0" await_server || fail 1 "the server does not accept connections"
  engine=$(tag "$chosen" database)
  if is_partial; then
    [ "$engine" = postgres ] || end_partial
    load_dump load_schema || fail 1 "the schema of the dump was not loaded, so a restore would fail too"
    end_partial "every byte of the dump is readable, and its schema is loaded, but not its rows"
  elif [ -n "$engine" ]; then
    watching_disk load_dump load || fail 1 "the dump was not loaded, so the volume is incomplete; fix the cause and run it again"
    ! is_partial || end_partial
    say "the dump is loaded"
  fi
  login=true
  if sh "$0" set_passwords && sh "$0" count_rows >"$work/counts"; then
    tables=0 rows=0
    while read -r count; do tables=$((tables + 1)) rows=$((rows + count)); done <"$work/counts"
    [ "$DATABASE" = custom ] || say "the server accepts this cluster's password, and has $rows rows in $tables tables"
  elif [ -z "$engine" ] && [ "$MODE" = restore ]; then
    login=false
  else
    fail 1 "the server has started, but its data cannot be read with this cluster's password"
  fi
  finish_restore
  report "$login"
}

[ "${1:-}" = copy_restic ] || ls -A "$data" >/dev/null || fail @untouched@ "the volume cannot be read as the user $(id -u): set the key user of the service to the owner of its files"
case ${1:-$MODE} in
  backup | restore | drill | check | verify | save | prepare_database | load_database) [ -z "${PROGRESS_SECONDS:-}" ] || report_progress "${1:-}" & ;;
esac
case ${1:-$MODE} in
  backup) backup; [ -z "$lost" ] || fail 1 "the backups continue in a new repository" ;;
  identify) open_repository; identify_volume ;;
  verify) open_source; choose_snapshot; verify_chosen; report null ;;
  restore | drill) restore ;;
  copy_restic) copy_restic ;;
  fetch) await_fetch ;;
  describe_dump | send_dump) "$@" ;;
  save) save_volume ;;
  prepare_database) copy_restic; restore ;;
  load_database) load_database ;;
  dump | load | load_schema | release | await_server | set_passwords | count_rows)
    # shellcheck source=/dev/null
    . "$DATABASE_SCRIPT"
    "$1" ;;
  ## The command reads the values through `kubectl exec`, so that they are in no log.
  hold) trap 'exit 0' TERM; sleep 600 & wait ;;
  secrets) RESTIC_REPOSITORY=${RESTIC_REPOSITORY%/*}/$2 restic dump --no-lock --tag "secrets,secrets=$3" latest secrets ;;
  check)
    open_repository
    restic check --no-lock --read-data || fail 1 "the repository is damaged: the packs are listed above; snapshots without damaged packs can still be restored" ;;
  list)
    open_source
    restic snapshots --no-lock --compact ;;
  list_json) open_source; cat "$work/output" ;;
  *) fail 1 "MODE is $MODE, but it must be backup, restore, drill, check or list" ;;
esac
