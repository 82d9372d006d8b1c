#!/bin/bash
# Runs the next steps of this host, and prints the host to continue on. `bash run.sh --status` only lists which steps are done.
set -euo pipefail
umask 077
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
fail() { echo "run.sh: $1" >&2; exit 1; }
steps=@steps@
hosts=@hosts@
sum() { sha256sum | cut -d" " -f1; }
## The state of a step: the hash of its script and its input.
state_of() { # ID INPUT
  { sum < "$here/scripts/$1.sh"; [ "$2" = - ] || cat "$here/exchange/$2" 2>/dev/null || true; } | sum
}
is_done() { # ID NAME INPUT OUTPUT
  [ "$(cat "$here/progress/$2" 2>/dev/null)" = "$(state_of "$1" "$3")" ] && { [ "$4" = no ] || [ -s "$here/exchange/$2" ]; }
}
if [ "${1:-}" = --status ]; then
  while read -r id name host _ input output; do
    if is_done "$id" "$name" "$input" "$output"; then echo "done  $host  $id"; else echo "      $host  $id"; fi
  done <<< "$steps"
  exit 0
fi
[ $# = 0 ] || fail "unknown option $1; the only option is --status"
[ "$(id -u)" = 0 ] || fail "steps need root; run it as root"
mkdir -p "$here/exchange" "$here/progress" || fail "$here is not writable, but hosts store files there for the next one; use a writable medium"
own=$(ip -o -4 addr show | awk '{sub(/\/.*/, "", $4); print $4}')
me=
while read -r address host; do ! grep -qxF "$address" <<< "$own" || me=$host; done <<< "$hosts"
[ -n "$me" ] || fail "this machine has none of the bundle's addresses: $(tr '\n' ';' <<< "$hosts")"
## A step that the plan has lost, such as that of a firewall that was turned off, must run again if it returns.
for file in "$here"/progress/*; do grep -qF " ${file##*/} " <<< "$steps" || rm -f "$file"; done
while read -r id name host address input output <&3; do
  ! is_done "$id" "$name" "$input" "$output" || continue
  [ "$host" = "$me" ] || { sync; echo "$me is done for now; continue on $host ($address)"; exit 0; }
  [ "$input" = - ] || [ -s "$here/exchange/$input" ] || fail "exchange/$input is missing, but $id needs it; an earlier step creates it: copy the directory from the host that ran it"
  echo "$id …"
  given=/dev/null
  [ "$input" = - ] || given=$here/exchange/$input
  state=$(state_of "$id" "$input")
  ## Outputs that no step needs are discarded, as they may be secret.
  printed=/dev/null
  [ "$output" = no ] || printed=$here/exchange/$name.new
  bash "$here/scripts/$id.sh" < "$given" > "$printed" || fail "$id failed; its output is above. Fix the cause and run this again, which continues from there"
  [ "$output" = no ] || mv -f "$printed" "$here/exchange/$name"
  echo "$state" > "$here/progress/$name"
done 3<<< "$steps"
sync
echo "all steps are done"
