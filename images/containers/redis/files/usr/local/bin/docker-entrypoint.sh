#!/bin/sh
# Options and a configuration file go to redis-server, which does not run as root; anything else is run as it is.
case "$1" in
-* | *.conf) set -- redis-server "$@" ;;
esac
if [ "$1" = redis-server ] && [ "$(id -u)" = 0 ]; then
  find . \! -user redis -exec chown redis '{}' + 2> /dev/null
  exec /usr/bin/setpriv --reuid=redis --regid=redis --clear-groups "$@"
fi
exec "$@"
