# shellcheck shell=dash
## pods_pull SELECTOR: whether a pending pod that matches the field selector pulls an image, by its latest event. containerd ends a stalled pull.
pods_pull() {
  kubectl --kubeconfig @kubeconfig@ get pods -A --field-selector "status.phase=Pending$1" -o 'jsonpath={range .items[*]}{.metadata.namespace} {.metadata.uid}{"\n"}{end}' |
    while read -r namespace uid; do
      kubectl --kubeconfig @kubeconfig@ get events -n "$namespace" --field-selector "involvedObject.uid=$uid" --sort-by .lastTimestamp -o 'jsonpath={range .items[*]}{.reason}{"\n"}{end}' | tail -n 1
    done | grep -x Pulling >/dev/null
}
## despite_pulls SELECTOR COMMAND... repeats a command that has timed out while such a pod pulls, which may be on another host.
despite_pulls() {
  selector=$1
  shift
  was_pulling=false
  until "$@"; do
    ## A pull may have ended just before the timeout, so one more attempt follows it.
    if pods_pull "$selector"; then was_pulling=true; elif $was_pulling; then was_pulling=false; else return 1; fi
    echo "waiting for pods that pull their images" >&2
  done
}
