# shellcheck shell=dash
## Removes a lost member. It is found by its name, as its host may have a new address; before its first start it has only its URL.
listed=$(members @at@) || fail "@silent@"
mine=$(echo "$listed" | awk -F ', ' '($3 == "@name@" || ($3 == "" && $4 == "@peerUrl@")) && !found++')
if [ -n "$mine" ]; then
  client=$(echo "$mine" | awk -F ', ' '{ print $5 }')
  if answers "${client:-@clientUrl@}"; then
    # shellcheck disable=SC1010
    echo done
    echo "etcd of @host@ responds at ${client:-@clientUrl@}, so it is not replaced; to change its machine, turn it off first" >&2
    exit 0
  fi
  etcd_ctl member remove "${mine%%,*}" --endpoints @at@ >&2 || fail "etcd could not remove @name@; if the quorum is lost, run 'npx quorum control-plane recover'"
fi
