<?php
// WordPress settings from environment variables, or from the files that their _FILE variants name.
$setting = static function (string $name, string $default = ''): string {
	$file = getenv("WORDPRESS_{$name}_FILE");
	if ($file) return rtrim(file_get_contents($file), "\r\n");
	$value = getenv("WORDPRESS_$name");
	return $value === false ? $default : $value;
};

define('DB_HOST', $setting('DB_HOST', 'mysql'));
define('DB_NAME', $setting('DB_NAME', 'wordpress'));
define('DB_USER', $setting('DB_USER', 'root'));
define('DB_PASSWORD', $setting('DB_PASSWORD'));
define('DB_CHARSET', $setting('DB_CHARSET', 'utf8mb4'));
define('DB_COLLATE', $setting('DB_COLLATE'));
$table_prefix = $setting('TABLE_PREFIX', 'wp_');

foreach (['AUTH', 'SECURE_AUTH', 'LOGGED_IN', 'NONCE'] as $use)
	foreach (['KEY', 'SALT'] as $part)
		define("{$use}_$part", $setting("{$use}_$part", sha1("$use $part @RANDOM@")));

define('WP_DEBUG', (bool) $setting('DEBUG'));
define('WP_DEFAULT_THEME', 'twentytwentyfour');

// The cluster has no egress, so update checks would only time out.
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('WP_ACCESSIBLE_HOSTS', 'localhost');
define('AUTOMATIC_UPDATER_DISABLED', true);

if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') $_SERVER['HTTPS'] = 'on';
// Serve the site under any host name: that of a Service, an Ingress or port-forward.
if (isset($_SERVER['HTTP_HOST'])) {
	define('WP_HOME', (isset($_SERVER['HTTPS']) ? 'https://' : 'http://') . $_SERVER['HTTP_HOST']);
	define('WP_SITEURL', WP_HOME);
}

eval($setting('CONFIG_EXTRA'));

if (!defined('ABSPATH')) define('ABSPATH', __DIR__ . '/');
require_once ABSPATH . 'wp-settings.php';
