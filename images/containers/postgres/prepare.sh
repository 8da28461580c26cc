# Creates a fresh data directory, whose superuser postgres has no password yet.
/usr/lib/postgresql/17/bin/initdb --pgdata="$OUT/data" --username=postgres --no-sync --no-locale --encoding=UTF8 --wal-segsize=1 \
  -c shared_buffers=16MB -c max_connections=40 -c timezone=GMT -c log_timezone=GMT -c 'listen_addresses=*'
mv "$OUT"/data/* "$OUT"
rmdir "$OUT/data"
