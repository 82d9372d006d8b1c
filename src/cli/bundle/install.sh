#!/bin/sh
# Installs this bundle: ./install.sh REGISTRY [--http] [--user NAME] [kubectl's own options, such as --context NAME]
# REGISTRY is what the cluster's nodes pull from, such as registry.example.com:5000/team. May be run again: what is there is left out.
# The password of --user is asked for, or read from standard input. --user NAME:PASSWORD works too, but the list of processes shows it.
set -eu
cd "$(dirname "$0")"
fail() { echo "install: $*" >&2; exit 1; }
[ $# -ge 1 ] || fail "name the registry: ./install.sh REGISTRY [--http] [--user NAME] [kubectl's options]"
registry=$1 scheme=https user=; shift
while :; do case ${1-} in --http) scheme=http; shift ;; --user) user=$2; shift 2 ;; *) break ;; esac; done
for tool in curl sha256sum kubectl; do command -v $tool >/dev/null || fail "$tool was not found; install it"; done
case $user in '' | *:*) ;; *)
  if [ -t 0 ]; then trap 'stty echo' EXIT; trap 'exit 1' INT; stty -echo; printf 'password of %s: ' "$user" >&2; fi
  password=; IFS= read -r password || [ -n "$password" ] || fail "$user has no password; give it on standard input"
  if [ -t 0 ]; then stty echo; trap - EXIT INT; echo >&2; fi
  user=$user:$password
esac
! grep -rl 'unset:' secrets 2>/dev/null || fail "these files hold secrets without a value; replace each unset:…"
sha256sum --check --quiet checksums.txt || fail "wrong checksum: the files above are not those that were bundled; unpack the bundle again"
host=${registry%%/*} path=${registry#"$host"}; path=${path#/}; path=${path:+$path/}
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
# curl reads the credentials from stdin, as arguments are visible in the process list.
sign_in=$(sed 's/["\\]/\\&/g; s/..*/user = "&"/' <<END
$user
END
)
ask() {
  curl --config - --silent --show-error --fail-with-body --retry 3 "$@" <<END
$sign_in
END
}
said=$(curl --config - --silent --show-error --retry 3 --dump-header - --output /dev/null "$scheme://$host/v2/" <<END
$sign_in
END
) || fail "registry $host does not answer; start it, or name another (--http where it has no TLS)"
said=$(printf '%s\n' "$said" | tr -d '\r') as_user=$sign_in token_for= token_since=0
# Some registries take no password for images, only tokens that they give for it.
challenge() { printf '%s\n' "$said" | sed -n "s/^[Ww][Ww][Ww]-[Aa]uthenticate: *[Bb]earer .*$1=\"\([^\"]*\)\".*/\1/p"; }
realm=$(challenge realm) service=$(challenge service)
case $(printf '%s\n' "$said" | sed -n 's/^HTTP[^ ]* \([0-9]*\).*/\1/p' | tail -n 1) in
  2*) ;;
  401) [ -n "$realm" ] || fail "registry $host requires a sign-in; set --user NAME, and the right password" ;;
  *) fail "registry $host does not answer as one; name another (--http where it has no TLS)" ;;
esac
# A token is for one repository, and lasts a minute at least.
sign_in_for() {
  [ -n "$realm" ] || return 0
  now=$(date +%s); [ "$token_for" != "$1" ] || [ $((now - token_since)) -ge 30 ] || return 0
  sign_in=$as_user
  token=$(ask --get --data-urlencode "service=$service" --data-urlencode "scope=repository:$1:pull,push" "$realm" |
    sed -n 's/.*"\(access_\)\{0,1\}token" *: *"\([^"]*\)".*/\2/p')
  [ -n "$token" ] || fail "registry $host issues no token for $1; set --user NAME of a user who can push there, and the right password"
  sign_in="header = \"Authorization: Bearer $token\"" token_for=$1 token_since=$now
}

# Each layer once, each manifest last: an image that a registry has is whole.
while read -r repository tag type manifest blobs; do
  url=$scheme://$host/v2/$path$repository
  for digest in $blobs; do
    sign_in_for "$path$repository"
    ask --head --output /dev/null "$url/blobs/$digest" 2>/dev/null && continue
    place=$(ask --request POST --output /dev/null --dump-header - "$url/blobs/uploads/" | tr -d '\r' | sed -n 's/^[Ll]ocation: //p')
    case $place in http*) ;; /*) place=$scheme://$host$place ;; *) fail "registry $host accepts no upload to $path$repository; set --user NAME of a user who can push there" ;; esac
    case $place in *\?*) place="$place&digest=$digest" ;; *) place="$place?digest=$digest" ;; esac
    ask --output /dev/null --request PUT --header 'Content-Type: application/octet-stream' --upload-file "images/blobs/sha256/${digest#sha256:}" "$place" ||
      fail "image $repository: $digest was not taken; look whether the registry's disk is full, then run this again"
  done
  sign_in_for "$path$repository"
  ask --output /dev/null --request PUT --header "Content-Type: $type" --upload-file "images/blobs/sha256/${manifest#sha256:}" "$url/manifests/$tag" ||
    fail "image $repository:$tag was not taken; run this again"
  echo "image $repository:$tag"
done < images.txt

for file in $(ls manifests/*.yaml secrets/*.yaml 2>/dev/null | sed 's|\(.*\)/\(.*\)|\2 \1/\2|' | sort | cut -d' ' -f2); do
  sed "s|quorum-registry\.invalid|$registry|g" "$file" > "$work/object.yaml"
  # A kind that was made a moment ago, or a policy's type, may need some seconds.
  tries=0; until kubectl "$@" apply --server-side --force-conflicts --field-manager=quorum-bundle --filename "$work/object.yaml" > "$work/said" 2>&1; do
    tries=$((tries + 1)); [ $tries -lt 10 ] || { cat "$work/said" >&2; fail "$file was not applied; see above, then run this again"; }
    sleep 3
  done
  cat "$work/said"
done
while read -r namespace workload; do
  kubectl "$@" --namespace "$namespace" rollout status "$workload" --timeout=10m || fail "$workload in $namespace does not get ready; check its pods"
done < workloads.txt
echo "the Deployments, StatefulSets and DaemonSets are ready; Jobs were not checked"
echo "installed"
