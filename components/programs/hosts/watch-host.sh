#!/bin/sh
# shellcheck disable=SC2050,SC2154
## Runs every minute on each node. It reports what is due in an annotation of the node, which needs neither SSH nor Prometheus to be read.
set -u
ballast_from=@ballastFromMiB@ full_percent=@fullPercent@
[ -e /etc/kubernetes/kubelet.conf ] || exit 0
@diskFunctions@
@escapeFunctions@
needs_restart() {
@needsRestart@
}

## Under the kubelet's own thresholds the ballast could cause evictions, so it waits until the kubelet has the reserve.
keep_ballast() {
  ## After free-disk, pods need the room to pull their images again, and a database to compact its files.
  [ "$percent" -lt 60 ] || [ -z "$(find /run/quorum-watch -name freed -mmin -60)" ] || return 0
  if [ ! -s @ballast@ ] && [ "$free" -ge "$ballast_from" ] && grep -q 'imagefs.available: @reserve@$' /var/lib/kubelet/config.yaml; then
    fallocate -l @ballastMiB@M @ballast@ || : >@ballast@
    measure_disk
  fi
}

## Kubernetes keeps up to a thousand ended pods, and a DaemonSet waits up to 15 minutes before it replaces one.
## While the pressure lasts, the evicted pods stay as evidence, and only their rejected replacements go. Pods of jobs always stay.
delete_evicted() {
  ended=$(kubectl_as admin get pods -A --field-selector spec.nodeName=@host@,spec.restartPolicy=Always,status.phase!=Running,status.phase!=Pending \
    -o 'jsonpath={range .items[*]}{.metadata.namespace} {.metadata.name} {.status.message} {.status.conditions[?(@.type=="DisruptionTarget")].message}{"\n"}{end}')
  [ -n "$ended" ] || return 0
  cause=DiskPressure
  ! has_no_pressure || cause="$cause|low on resource: (ephemeral-storage|inodes)"
  echo "$ended" | awk -v cause="$cause" '$0 ~ cause { pods[$1] = pods[$1] " " $2 } END { for (namespace in pods) print namespace pods[namespace] }' |
    while read -r namespace pods; do
      # shellcheck disable=SC2086
      kubectl_as admin delete pods -n "$namespace" $pods --ignore-not-found --wait=false
    done
}

## A challenge can wait for its DNS record for days. cert-manager replaces no solver that has ended meanwhile, as at a reboot.
delete_ended_solvers() {
  kubectl_as admin delete pods -A --selector acme.cert-manager.io/http01-solver=true \
    --field-selector status.phase!=Running,status.phase!=Pending --wait=false >/dev/null 2>&1
}

## Measuring volumes and asking a package manager are expensive, so they happen once an hour, and after a visible change.
report() {
  ## Another installer's runc may have the fixes under an old version number.
  runc=$([ @installs@ = true ] && [ -e @marker@ ] && vulnerable_runc)
  state="$(date +%H) $percent $runc $(ls /var/run/reboot-required 2>/dev/null)"
  [ "$state" != "$(cat /run/quorum-watch/reported 2>/dev/null)" ] || return 0
  fields='"format":1'
  [ "$percent" -lt "$full_percent" ] || fields="$fields,\"disk\":$(describe_disk)"
  [ -z "$(needs_restart)" ] || fields="$fields,\"outdatedBoot\":\"$(cat /proc/sys/kernel/random/boot_id)\""
  [ -z "$runc" ] || fields="$fields,\"vulnerableRunc\":{\"version\":\"$runc\",\"needsPackage\":$(needs_packaged_runc && echo true || echo false)}"
  kubectl_as kubelet annotate node @host@ --overwrite "@annotation@={$fields}" >/dev/null && echo "$state" >/run/quorum-watch/reported
}

mkdir -p /run/quorum-watch
measure_disk
if [ -e @reservePatch@ ]; then
  keep_ballast
  [ ! -e /etc/kubernetes/admin.conf ] || delete_evicted
fi
[ ! -e /etc/kubernetes/admin.conf ] || delete_ended_solvers
report
