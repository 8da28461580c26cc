#!/bin/bash
# Starts MariaDB. An empty volume is first initialized with the system tables, the configured users and databases, and
# the scripts in /docker-entrypoint-initdb.d. Variables: MYSQL_ or MARIADB_ with ROOT_PASSWORD,
# ALLOW_EMPTY_(ROOT_)PASSWORD, RANDOM_ROOT_PASSWORD, ROOT_HOST, DATABASE, USER or PASSWORD, and an optional _FILE.
#
# Invariant: an interrupted initialization leaves .incomplete in the volume, and the next container starts over.
set -e

value() { # the value of a variable under either name, or of the file it names
  local name file
  for name in "MARIADB_$1" "MYSQL_$1"; do
    file=${name}_FILE
    if [ -n "${!name}" ]; then echo "${!name}"; return; fi
    if [ -n "${!file}" ]; then cat "${!file}"; return; fi
  done
}
quote() { # a string of SQL
  local text=${1//\\/\\\\}
  printf "'%s'" "${text//\'/\'\'}"
}

case "$1" in -*) set -- mariadbd "$@" ;; esac
case "$1" in
mysqld | mariadbd | mysqld_safe) shift ;;
*) exec "$@" ;;
esac

arguments=()
for argument; do
  case $argument in # MySQL's, which MariaDB does not know
  --innodb-page-size=* | --innodb_page_size=*) echo "$argument is left out: the system tables have pages of 16k" ;;
  --default-authentication-plugin=* | --mysql-native-password=* | --ignore-db-dir=* | --early-plugin-load=* | --authentication-policy=*)
    echo "$argument is left out: this is MariaDB" ;;
  *) arguments+=("$argument") ;;
  esac
done
data=/var/lib/mysql
for argument in "${arguments[@]}"; do case $argument in --datadir=*) data=${argument#*=} ;; esac; done

as=()
if [ "$(id -u)" = 0 ]; then
  mkdir -p "$data" /run/mysqld
  chown -R mysql:mysql "$data" /run/mysqld
  as=(setpriv --reuid=mysql --regid=mysql --clear-groups)
fi
server=("${as[@]}" mariadbd "${arguments[@]}")
incomplete=$data/.incomplete
[ -d "$data/mysql" ] && [ ! -e "$incomplete" ] && exec "${server[@]}"

password=$(value ROOT_PASSWORD)
empty=$(value ALLOW_EMPTY_ROOT_PASSWORD)$(value ALLOW_EMPTY_PASSWORD)
if [ -n "$(value RANDOM_ROOT_PASSWORD)" ]; then
  password=$(head -c 18 /dev/urandom | base64 | tr +/ -_)
  echo "GENERATED ROOT PASSWORD: $password"
fi
if [ -z "$password$empty" ]; then
  kind=${MARIADB_VERSION:+MARIADB}
  cat >&2 << END
[ERROR] [Entrypoint]: Database is uninitialized and password option is not specified
    You need to specify one of the following as an environment variable:
    - ${kind:=MYSQL}_ROOT_PASSWORD
    - ${kind}_ALLOW_EMPTY_${MARIADB_VERSION:+ROOT_}PASSWORD
    - ${kind}_RANDOM_ROOT_PASSWORD
END
  exit 1
fi

echo '[Note] [Entrypoint]: Initializing database files'
[ -e "$incomplete" ] && find "$data" -mindepth 1 ! -name .incomplete ! -name lost+found -delete
touch "$incomplete"
"${as[@]}" cp -r /usr/share/mariadb/new/. "$data"
host=$(value ROOT_HOST)
database=$(value DATABASE)
user=$(value USER)
{
  echo 'FLUSH PRIVILEGES;'
  echo "ALTER USER 'root'@'localhost' IDENTIFIED BY $(quote "$password");"
  if [ "$host" != localhost ]; then
    echo "CREATE USER 'root'@$(quote "${host:-%}") IDENTIFIED BY $(quote "$password");"
    echo "GRANT ALL ON *.* TO 'root'@$(quote "${host:-%}") WITH GRANT OPTION;"
  fi
  [ -n "$database" ] && echo "CREATE DATABASE IF NOT EXISTS \`${database//\`/}\`;"
  if [ -n "$user" ]; then
    echo "CREATE USER IF NOT EXISTS $(quote "$user")@'%' IDENTIFIED BY $(quote "$(value PASSWORD)");"
    [ -n "$database" ] && echo "GRANT ALL ON \`${database//\`/}\`.* TO $(quote "$user")@'%';"
  fi
  true
} | "${server[@]}" --bootstrap --skip-networking --log-warnings=0 --innodb-flush-log-at-trx-commit=0

if [ -n "$(ls /docker-entrypoint-initdb.d 2> /dev/null)" ]; then
  "${server[@]}" --skip-networking &
  pid=$!
  export MYSQL_PWD=$password
  until mariadb-admin -uroot ping > /dev/null 2>&1; do
    kill -0 $pid
    sleep 1
  done
  for file in /docker-entrypoint-initdb.d/*; do
    echo "[Note] [Entrypoint]: running $file"
    case $file in
    *.sh) if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
    *.sql) mariadb -uroot $database < "$file" ;;
    *.sql.gz) gunzip -c "$file" | mariadb -uroot $database ;;
    *) echo "[Note] [Entrypoint]: ignoring $file" ;;
    esac
  done
  unset MYSQL_PWD
  kill $pid
  wait $pid
fi
sync
rm "$incomplete"
sync "$data" # or a power cut brings the mark back, and rows that were acknowledged are deleted with it
echo '[Note] [Entrypoint]: Database files initialized'
exec "${server[@]}"
