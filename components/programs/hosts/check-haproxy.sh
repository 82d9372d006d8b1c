#!/bin/sh
## Checks this host's HAProxy with wget or bash, whichever keepalived's image has (Alpine or Debian).
## wget has no timeout, as that option crashes some builds of BusyBox; keepalived ends a check that takes too long.
if command -v wget >/dev/null; then exec wget -q -O /dev/null "http://127.0.0.1:@port@$1"; fi
exec timeout 2 bash -c '
  exec 2>/dev/null 3<>/dev/tcp/127.0.0.1/@port@ || exit 1
  printf "GET %s HTTP/1.0\r\n\r\n" "$1" >&3
  read -r _ status _ <&3 && [ "$status" = 200 ]' check "$1"
