#!/bin/bash
# Starts PostgreSQL. An empty data directory is first initialized from POSTGRES_PASSWORD, POSTGRES_USER, POSTGRES_DB,
# POSTGRES_INITDB_ARGS and POSTGRES_HOST_AUTH_METHOD (or their _FILE variants), and then by the scripts in
# /docker-entrypoint-initdb.d.
#
# Invariant: initialization uses a staging directory, so an interruption never leaves a partial database.
set -e

value() {
  local file=$1_FILE
  if [ -n "${!file}" ]; then cat "${!file}"; else echo "${!1}"; fi
}

case "$1" in -*) set -- postgres "$@" ;; esac
[ "$1" = postgres ] || exec "$@"

mkdir -p "$PGDATA"
if [ "$(id -u)" = 0 ]; then
  mkdir -p /run/postgresql
  chown -R postgres "$PGDATA" /run/postgresql
  exec setpriv --reuid=postgres --regid=postgres --clear-groups "$0" "$@"
fi
chmod 700 "$PGDATA" || true
[ -s "$PGDATA/PG_VERSION" ] && exec "$@"

export PGPASSWORD
PGPASSWORD=$(value POSTGRES_PASSWORD)
user=$(value POSTGRES_USER)
user=${user:-postgres}
database=$(value POSTGRES_DB)
database=${database:-$user}
method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
if [ -z "$PGPASSWORD" ] && [ "$method" != trust ]; then
  cat >&2 << END
Error: Database is uninitialized and superuser password is not specified.
       You must specify POSTGRES_PASSWORD to a non-empty value for the
       superuser, or POSTGRES_HOST_AUTH_METHOD=trust to let everybody in.
END
  exit 1
fi

new=$PGDATA/.new
[ -e "$new" ] && find "$PGDATA" -mindepth 1 ! -name lost+found -delete
if [ -n "$POSTGRES_INITDB_ARGS" ]; then
  initdb --pgdata="$new" --username=postgres --no-sync --no-locale --encoding=UTF8 -c shared_buffers=16MB -c max_connections=40 \
    -c 'listen_addresses=*' $POSTGRES_INITDB_ARGS
else
  cp -r /usr/share/postgresql/new "$new"
fi
chmod 700 "$new"
echo "host all all all $method" >> "$new/pg_hba.conf"

name() { # an identifier of SQL
  printf '"%s"' "${1//\"/\"\"}"
}
{
  if [ "$user" != postgres ]; then # nobody can rename himself
    printf '%s;\n\n' 'CREATE ROLE renamer SUPERUSER' 'SET SESSION AUTHORIZATION renamer' "ALTER ROLE postgres RENAME TO $(name "$user")" \
      "SET SESSION AUTHORIZATION $(name "$user")" 'DROP ROLE renamer'
  fi
  [ -z "$PGPASSWORD" ] || printf "ALTER ROLE %s PASSWORD '%s';\n\n" "$(name "$user")" "${PGPASSWORD//\'/\'\'}"
  [ "$database" = postgres ] || printf 'CREATE DATABASE %s;\n\n' "$(name "$database")"
} | postgres --single -j -D "$new" -c exit_on_error=on postgres > /dev/null

if [ -n "$(ls /docker-entrypoint-initdb.d)" ]; then
  pg_ctl -D "$new" -w -t 300 -o "-c listen_addresses=''" start
  for file in /docker-entrypoint-initdb.d/*; do
    echo "$0: running $file"
    case $file in
    *.sh) if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
    *.sql) psql -v ON_ERROR_STOP=1 --username="$user" --dbname="$database" --no-password -f "$file" ;;
    *.sql.gz) gunzip -c "$file" | psql -v ON_ERROR_STOP=1 --username="$user" --dbname="$database" --no-password ;;
    *) echo "$0: ignoring $file" ;;
    esac
  done
  pg_ctl -D "$new" -m fast -w stop
fi
for file in "$new"/*; do [ "${file##*/}" = PG_VERSION ] || mv "$file" "$PGDATA"; done
sync
mv "$new/PG_VERSION" "$PGDATA"
rmdir "$new"
unset PGPASSWORD
echo 'PostgreSQL init process complete; ready for start up.'
exec "$@"
