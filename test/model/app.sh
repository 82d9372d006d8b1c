#!/bin/sh
# Variables decide what this app does, so that no release needs a build. fake-world.ts simulates it.
if [ -n "$CRASH" ] || [ "$API_KEY" = mistyped ] || [ -e "${DIR:-/tmp}/poison" ]; then
  echo "cannot start"
  exit 1
fi
[ "$1" != job ] || exit 0
busybox mkdir -p /tmp/www/cgi-bin
echo ok >/tmp/www/healthz
busybox cat >/tmp/www/cgi-bin/index.cgi <<END
#!/bin/sh
printf 'Status: ${STATUS:-200} X\r\nContent-Type: text/plain\r\n\r\n'
echo 'v=$V key=$API_KEY file=$(busybox cat /app/file 2>/dev/null)'
END
busybox chmod +x /tmp/www/cgi-bin/index.cgi
trap 'exit 0' TERM
busybox httpd -f -p "$PORT" -h /tmp/www &
wait
