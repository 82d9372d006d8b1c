#!/bin/sh
## MySQL and MariaDB. Without a password of root, only the database of the app's user is saved.
client=$(command -v mariadb || command -v mysql)
dumper=$(command -v mariadb-dump || command -v mysqldump)
app_user=$(setting MARIADB_USER MYSQL_USER)
user=root
MYSQL_PWD=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD)
next_password=$(next_setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD)
if [ -n "$(setting MARIADB_RANDOM_ROOT_PASSWORD MYSQL_RANDOM_ROOT_PASSWORD MARIADB_ROOT_PASSWORD_HASH)" ]; then
  user=$app_user
  MYSQL_PWD=$(setting MARIADB_PASSWORD MYSQL_PASSWORD)
  next_password=$(next_setting MARIADB_PASSWORD MYSQL_PASSWORD)
fi
export MYSQL_PWD

connected() {
  program=$1
  shift
  "$program" --protocol=tcp --host="$DATABASE_HOST" --port="$DATABASE_PORT" --user="$user" --default-character-set=utf8mb4 --max-allowed-packet=1G "$@"
}
sql() { connected "$client" --batch --raw --skip-column-names "$@"; }
## MariaDB's client prints a statement that fails, with its passwords or rows.
apply() {
  said=$(sql "$@" 2>&1 >/dev/null) && return 0
  printf '%s\n' "$said" | grep '^ERROR' | sed "s/ near '.*//" >&2
  return 1
}
literal() { printf "'%s'" "$(printf '%s' "$1" | sed "s/['\\\\]/&&/g")"; }
## Runs the statements that a query returns.
generated() {
  statements=$(sql --execute="$1")
  printf '%s\n' "/*!80017 SET print_identified_with_as_hex = ON */;" "$statements" | sql
}
as_statements() {
  lines=$(generated "$1")
  [ -z "$lines" ] || printf '%s\n' "$lines" | sed 's/$/;/'
}

own="NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND"
schemas="FROM information_schema.schemata WHERE schema_name $own schema_name NOT LIKE '#mysql50#%'"
tables="FROM information_schema.tables WHERE table_schema $own table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')"
## The accounts that the image creates for itself are left alone.
accounts="FROM mysql.user WHERE user NOT IN ('', 'root', 'mysql', 'healthcheck', 'mariadb.sys', 'mysql.sys', 'mysql.session', 'mysql.infoschema')"
account="QUOTE(user), '@', QUOTE(host)"
quoted() { echo "'\`', REPLACE($1, '\`', '\`\`'), '\`'"; }

dump() {
  [ -n "$user" ] || { echo "there is neither a password of root nor MYSQL_USER; set one of them" >&2; exit 1; }
  echo "-- Accounts, databases and grants"
  if [ "$user" = root ] && [ "$DATABASE" = mariadb ]; then
    sql --execute="SELECT CONCAT('CREATE ROLE ', QUOTE(user), ';') $accounts AND is_role = 'Y' AND user <> 'PUBLIC'"
    as_statements "SELECT CONCAT('SHOW CREATE USER ', $account, ';') $accounts AND is_role = 'N'"
  elif [ "$user" = root ]; then
    # Roles are locked accounts.
    as_statements "SELECT CONCAT('SHOW CREATE USER ', $account, ';') $accounts ORDER BY account_locked DESC"
  fi
  names=$(sql --execute="SELECT schema_name $schemas")
  if [ -n "$names" ]; then
    # Other engines, such as MyISAM, have no transactions: writes wait for the dump.
    others=$(sql --execute="SELECT COUNT(*) $tables AND engine <> 'InnoDB'")
    if [ "$others" -eq 0 ]; then set -- --single-transaction; elif [ "$user" = root ]; then set -- --lock-all-tables; else set -- --lock-tables; fi
    [ "$DATABASE" = mariadb ] || set -- "$@" --set-gtid-purged=OFF
    set -f
    IFS='
'
    # shellcheck disable=SC2086
    connected "$dumper" "$@" --no-tablespaces --routines --events --hex-blob --databases -- $names
    unset IFS
  fi
  [ "$user" != root ] || as_statements "SELECT CONCAT('SHOW GRANTS FOR ', IF(host = '', QUOTE(user), CONCAT($account)), ';') $accounts"
}

load() {
  # What the image's initialization has created.
  generated "SELECT CONCAT('DROP DATABASE ', $(quoted schema_name), ';') $schemas" </dev/null
  if [ "$user" = root ]; then
    generated "SELECT CONCAT(IF(host = '', CONCAT('DROP ROLE ', QUOTE(user)), CONCAT('DROP USER ', $account)), ';') $accounts AND user <> 'PUBLIC'" </dev/null
    # A binary log of the load would double the space that it needs.
    apply --init-command='SET sql_log_bin = 0'
  else
    apply
  fi
}

set_password() {
  [ -z "$2" ] || printf '%s\n' "SELECT CONCAT('ALTER USER IF EXISTS ', $account, ' IDENTIFIED BY ', QUOTE($(literal "$2")), ';') FROM mysql.user WHERE user = $(literal "$1");" | sql 2>/dev/null
}

set_passwords() {
  sql --execute='DO 0' 2>/dev/null || MYSQL_PWD=$next_password
  app_password=$(next_setting MARIADB_PASSWORD MYSQL_PASSWORD)
  # A change of root's password alone leaves the other account as it is, which may differ from this pod's variable.
  [ -z "${NEW_MYSQL_ROOT_PASSWORD:-}" ] || app_password=${NEW_MYSQL_PASSWORD:-}
  if [ "$user" = root ]; then
    statements=$(set_password "$app_user" "$app_password" && set_password root "$next_password") ||
      { echo "root cannot log in with the password of its variable" >&2; return 1; }
  elif [ "$DATABASE" = mariadb ]; then
    statements="SET PASSWORD = PASSWORD($(literal "$next_password"));"
  else
    statements="SET PASSWORD = $(literal "$next_password");"
  fi
  printf '%s\n' "$statements" | apply
}

## Errors from 2000 on are those of the client, which has not reached the server.
try_password() {
  [ -n "$1" ] && [ -n "$2" ] || return 0
  said=$(user=$1 MYSQL_PWD=$2 sql --execute='DO 0' 2>&1) && return 0
  case $said in
    *"ERROR 1"[0-9][0-9][0-9]" "*) answer=rejected ;;
    *) printf '%s\n' "$said" >&2; return 1 ;;
  esac
}

try_passwords() {
  answer=accepted
  try_password root "${NEW_MYSQL_ROOT_PASSWORD:-}"
  try_password "$app_user" "${NEW_MYSQL_PASSWORD:-}"
  echo "$answer"
}

count_rows() { generated "SELECT CONCAT('SELECT COUNT(*) FROM ', $(quoted table_schema), '.', $(quoted table_name), ';') $tables"; }
