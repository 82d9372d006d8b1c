#!/usr/bin/env bash
# Has stack $1 run the digests $2 (`NAME=sha256:… NAME=sha256:…`), in this checkout alone: these images are not built then.
# Prints `digests=…` with those that the stack has a build for. The first time, the stack is created.
set -euo pipefail
read -ra given <<< "$2"
for one in "${given[@]}"; do
  if ! [[ $one =~ ^[a-z0-9-]+=sha256:[0-9a-f]{64}$ ]]; then
    echo "\"$one\" is not NAME=DIGEST" >&2
    exit 1
  fi
done
pulumi stack select --create "$1" >&2
used=()
for one in "${given[@]}"; do
  build=quorum:images.builds.${one%%=*}
  if pulumi config get --stack "$1" --path "$build.context" > /dev/null; then
    pulumi config set --stack "$1" --path "$build.digest" "${one#*=}" >&2
    used+=("$one")
  else
    echo "stack $1 has no $build, so it does not get that image" >&2
  fi
done
if [ ${#given[@]} -gt 0 ] && [ ${#used[@]} -eq 0 ]; then
  echo "stack $1 has none of these builds; give them the same names in both stack files" >&2
  exit 1
fi
echo "digests=${used[*]}"
