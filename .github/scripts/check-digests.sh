#!/usr/bin/env bash
# Fails unless stack $1 runs each of the digests $2 (`NAME=sha256:… NAME=sha256:…`).
set -euo pipefail
running=$("$(dirname "$0")/running-digests.sh" "$1")
read -ra wanted <<< "$2"
for one in "${wanted[@]}"; do
  if [[ " ${running#digests=} " != *" $one "* ]]; then
    echo "stack $1 does not run $one, but ${running#digests=}" >&2
    exit 1
  fi
done
