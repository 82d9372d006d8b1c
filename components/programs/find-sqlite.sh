#!/bin/sh
## Prints the SQLite databases of the container in which it runs. Their header identifies them:
## https://www.sqlite.org/fileformat.html#the_database_header
## The arguments are the mount paths, those of emptyDirs after a `+`. All paths are printed without symbolic links.
exec 2>/dev/null

## At most 100 files of each kind are read.
is_database() {
  left=$((left - 1))
  [ "$left" -ge 0 ] && [ "$(head -c 15 "$1")" = "SQLite format 3" ]
}

echo "cwd $(pwd -P)"
for mount; do echo "mount $(readlink -f "${mount#+}" || echo "${mount#+}")"; done

## Those that a process has open for writing: the octal flags end with O_RDWR.
left=100
for fd in /proc/[0-9]*/fd/*; do
  [ -f "$fd" ] || continue
  { read -r _ && read -r _ flags; } <"${fd%/fd/*}/fdinfo/${fd##*/}" || continue
  case $flags in *2) is_database "$fd" && echo "open $(readlink "$fd")" ;; esac
done

## Django and PHP close theirs after each request. These are printed with the time of their last change.
left=100
for mount in +. "$@"; do
  top=${mount#+}
  [ "$top" != "$mount" ] || continue
  for file in "$top"/*.db "$top"/*.sqlite* "$top"/*/*.db "$top"/*/*.sqlite*; do
    [ -f "$file" ] && is_database "$file" && echo "$(date -r "$file" +%s) $(readlink -f "$file")"
  done
done
exit 0
