#!/usr/bin/env bash
# Prints `digests=NAME=sha256:… NAME=sha256:…` of the builds that stack $1 runs, as its outputs name them.
set -euo pipefail
outputs=$(pulumi stack output --json --stack "$1")
# A stack that an earlier release deployed has only the output `image`, which may be quorum's own page of dashboards.
images=$(node -p '
  const { image, images = { image } } = JSON.parse(fs.readFileSync(0, "utf8"));
  Object.values(images).filter((one) => one && !one.includes("/quorum/quorum-dashboards:")).join(" ")' <<< "$outputs")
digests=()
for image in $images; do
  if ! [[ $image =~ /([a-z0-9-]+)(:[^/@]+)?@(sha256:[0-9a-f]{64})$ ]]; then
    echo "stack $1 runs \"$image\", which names no digest" >&2
    exit 1
  fi
  digests+=("${BASH_REMATCH[1]}=${BASH_REMATCH[3]}")
done
echo "digests=${digests[*]}"
