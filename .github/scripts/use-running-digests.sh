#!/usr/bin/env bash
# Has stack $1 keep the images that it runs, in this checkout alone; a stack that never was up has none.
set -euo pipefail
folder=$(dirname "$0")
if running=$("$folder/running-digests.sh" "$1"); then
  # The stack file may have renamed its builds since, which a preview must be able to show.
  "$folder/use-digests.sh" "$1" "${running#digests=}" || echo "stack $1 is previewed with the images of its file"
fi
