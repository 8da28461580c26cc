# Creates a fresh data directory: the system tables, and only root@localhost, without a password.
share=/usr/share/mariadb
grep -v '^!includedir' /etc/mysql/my.cnf > "$OUT/my.cnf"
{
  echo 'create database mysql;'
  echo 'use mysql;'
  cat "$share/mariadb_system_tables.sql" "$share/mariadb_performance_tables.sql" "$share/mariadb_system_tables_data.sql"
  echo 'FLUSH PRIVILEGES;'
  echo "DELETE FROM global_priv WHERE user = 'root' AND host <> 'localhost';"
} | /usr/sbin/mariadbd --defaults-file="$OUT/my.cnf" --bootstrap --skip-networking --datadir="$OUT" \
  --lc-messages-dir="$share/english" --character-sets-dir="$share/charsets"
rm -f "$OUT/my.cnf" "$OUT/ib_buffer_pool"
