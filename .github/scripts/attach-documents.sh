#!/usr/bin/env bash
# Attaches their SBOMs to the images of the digests $2, which stack $1 runs, and signs them where $SIGNING_KEY is a key.
set -euo pipefail
folder=$(dirname "$0")
"$folder/use-digests.sh" "$1" "$2" > /dev/null
# shellcheck source=.github/scripts/take-signing-key.sh
. "$folder/take-signing-key.sh"
npm run --silent supply-chain -- attach --stack "${1##*/}"
