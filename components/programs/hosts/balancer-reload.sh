# shellcheck shell=dash disable=SC2154
## Has HAProxy and keepalived read their files again without a restart: open connections get 30 s to end.
taken_up() { [ "$(timeout 2 bash -c 'exec 3<>/dev/tcp/127.0.0.1/@healthPort@; printf "GET /config HTTP/1.0\r\n\r\n" >&3; tail -n 1 <&3' 2>/dev/null)" = @hash@ ]; }
taken_up || signal haproxy SIGUSR2
wait_for @seconds@ taken_up || fail "HAProxy of @host@ does not run with its new configuration after @seconds@ s; check its log on @address@"
[ "$was" = "$(sum @folder@/keepalived/keepalived.conf)" ] || signal keepalived SIGHUP
## A changed pod restarts. The next host waits for that, or no host would be left to take the address.
[ "$old_pod" != "$(sum @pod@)" ] || old_task=
runs() { task=$(tasks keepalived); [ -n "$task" ] && [ "$task" != "$old_task" ]; }
wait_for @seconds@ runs || fail "keepalived of @host@ does not run; check its log on @address@"
