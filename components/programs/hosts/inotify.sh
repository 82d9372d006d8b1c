# shellcheck shell=dash
## All containers that run as one user share these limits. A higher value stays, and a server that is a container cannot change them.
for setting in max_user_instances=1024 max_user_watches=262144; do
  file=/proc/sys/fs/inotify/${setting%=*}
  if [ -e "$file" ] && [ "$(cat "$file")" -lt "${setting#*=}" ]; then
    echo "fs.inotify.$setting" | put "/etc/sysctl.d/90-quorum-${setting%=*}.conf" 644
    { echo "${setting#*=}" >"$file"; } 2>/dev/null || true
  fi
done
