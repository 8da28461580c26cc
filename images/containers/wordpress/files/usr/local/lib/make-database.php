<?php
// Creates the WordPress database once the server accepts the login. Times out after ten minutes.
$value = static fn (string $name): string =>
	getenv("{$name}_FILE") ? rtrim(file_get_contents(getenv("{$name}_FILE")), "\r\n") : (string) getenv($name);
[$host, $port] = explode(':', $value('WORDPRESS_DB_HOST') ?: 'mysql') + [1 => 3306];
$name = str_replace('`', '', $value('WORDPRESS_DB_NAME') ?: 'wordpress');
mysqli_report(MYSQLI_REPORT_OFF);
for ($try = 0; $try < 200; $try++, sleep(3)) {
	$server = mysqli_init();
	if (!@$server->real_connect($host, $value('WORDPRESS_DB_USER') ?: 'root', $value('WORDPRESS_DB_PASSWORD'), '', (int) $port)) continue;
	$server->query("CREATE DATABASE IF NOT EXISTS `$name`");
	break;
}
