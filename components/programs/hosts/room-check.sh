# shellcheck shell=dash disable=SC2043,SC2050,SC2170
## Changes nothing. A program that listens only on loopback does not compete for the ingress controller's addresses.
problems=
problem() { if [ @refuses@ = true ]; then problems="${problems:+$problems. }$1"; else echo "warning: $1" >&2; fi; }
for port in @ports@; do
  listener=$(ss -Hltnp "sport = :$port" 2>/dev/null | awk '$4 !~ /^(127\.|\[::1\]|\[::ffff:127\.)/' | head -n 1)
  program=$(echo "$listener" | sed -n 's/.*users:(("\([^"]*\)".*/\1/p')
  [ -z "$listener" ] || problem "@host@ (@address@) has ${program:-a program} listening on port $port, which Traefik needs; stop and disable it, or use another host"
done
## After an interrupted installation, quorum's own files take part of that space.
if [ ! -e @marker@ ] && [ ! -e @hostFolder@/cluster ]; then
  directory=/var/lib
  [ ! -d /var/lib/containerd ] || directory=/var/lib/containerd
  free=$(df -Pk $directory | awk 'END { print int($4 / 1048576) }')
  [ "$free" -ge @freeGiB@ ] || problem "@host@ (@address@) has $free GiB free in $directory, but Kubernetes and its images need at least @freeGiB@; use a larger disk, or free space on that file system"
fi
[ -z "$problems" ] || fail "$problems"
