#!/bin/bash
# Copies WordPress into an empty /var/www/html and starts Apache. wp-config.php reads WORDPRESS_DB_HOST, _USER,
# _PASSWORD, _NAME and other variables.
#
# Invariants: an interrupted copy leaves .incomplete in the volume, and the next container repeats it; wp-config.php is
# written atomically.
set -e

case "$1" in
apache2*) ;;
*) exec "$@" ;;
esac

cd /var/www/html
if [ -e .incomplete ] || { [ ! -e index.php ] && [ ! -e wp-includes/version.php ]; }; then
  echo "WordPress not found in $PWD: copying it"
  chown www-data:www-data .
  as=()
  [ "$(id -u)" = 0 ] && as=(setpriv --reuid=www-data --regid=www-data --clear-groups)
  touch .incomplete
  # An archive of /usr/src/wordpress, which is much faster to read than the separate files.
  "${as[@]}" tar -xomf /usr/src/wordpress.tar
  rm .incomplete
fi
if [ ! -s wp-config.php ]; then
  sed "s/@RANDOM@/$(head -c 32 /dev/urandom | sha1sum | cut -c1-40)/" /usr/src/wordpress/wp-config-container.php > .wp-config.new
  chown www-data:www-data .wp-config.new
  mv .wp-config.new wp-config.php
fi

# With the root user, the database may not exist yet. Create it once the server responds.
if [ "${WORDPRESS_DB_USER:-root}" = root ]; then
  php /usr/local/lib/make-database.php &
fi
exec "$@"
