#!/bin/sh
## Follows fill.sh.
# shellcheck disable=SC2154,SC2016

identifier() { printf '`%s`' "$(printf '%s' "$1" | sed 's/`/``/g')"; }

## Leaves out what belongs to the other server: its system databases, its replication, and the accounts that own its views and routines.
portable() {
  set -- -e '/^-- Current Database: /h' -e x -e '/`(mysql|sys)`$/{x;d;}' -e x -e '/^(INSERT |REPLACE |\()/b' \
    -e '/^SET @@GLOBAL\.GTID_PURGED=.*;$/d' -e '/^SET @@GLOBAL\.GTID_PURGED=/,/;$/d' -e '/^SET @@SESSION\.SQL_LOG_BIN/d' \
    -e '1{/enable the sandbox mode/d;}'
  if [ "$FILL_SCOPE" != server ] || [ "$source" != "$target" ]; then
    definer=$(identifier "${app_user:-$user}" | sed 's/[\\&#]/\\&/g')
    set -- "$@" -e '/^(\/\*!|CREATE )/s#DEFINER=`[^`]*`@`[^`]*`#DEFINER='"$definer"'@`%`#'
  fi
  # Statements without a name apply to the current database.
  [ -z "$is_single" ] || set -- "$@" -e '/^(USE `.*`|(\/\*!40000 )?DROP DATABASE .*);$/d' -e '/^CREATE DATABASE .*`;$/d' \
    -e 's/^(CREATE|ALTER) DATABASE [^`]*`.*` /ALTER DATABASE /'
  LC_ALL=C sed -E "$@"
}

new_database() { printf 'DROP DATABASE IF EXISTS %s; CREATE DATABASE %s; USE %s;\n' "$1" "$1" "$1"; }

statements() {
  if [ -n "$is_single" ]; then
    new_database "$(identifier "$target")"
  else
    printf '%s\n' "$FILL_DATABASES" | while IFS= read -r name; do printf 'DROP DATABASE IF EXISTS %s;\n' "$(identifier "$name")"; done
  fi
  portable <&3 && touch "$TMPDIR/whole"
}

## Gives the app the account and the rights that the image gives it.
admit_app() {
  [ "$user" = root ] && [ -n "$app_user" ] && [ -n "$target" ] || return 0
  printf '%s\n' "CREATE USER IF NOT EXISTS $(literal "$app_user")@'%' IDENTIFIED BY $(literal "$(setting MARIADB_PASSWORD MYSQL_PASSWORD)");" \
    "GRANT ALL ON $(identifier "$target" | sed 's/_/\\_/g').* TO $(literal "$app_user")@'%';" | apply
}

fill() {
  choose_target "$(setting MARIADB_DATABASE MYSQL_DATABASE)" "$(sql --execute="SELECT schema_name $schemas")"
  is_single=$([ "$source" != "$FILL_DATABASES" ] || echo yes)
  if [ "$FILL_SCOPE" = server ]; then
    statements | load
    set_passwords
  elif [ "$user" = root ]; then
    # A binary log of the load would double the space that it needs.
    statements | apply --binary-mode --init-command='SET sql_log_bin = 0'
  else
    statements | apply --binary-mode
  fi
  [ -e "$TMPDIR/whole" ] || refuse "the dump cannot be read to its end"
  admit_app
}
