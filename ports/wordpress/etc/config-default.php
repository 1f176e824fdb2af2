<?php
// WordPress's configuration, which Debian's wp-config.php loads.

define('DB_HOST', 'db');
define('DB_PASSWORD', 'wordpress');
define('DB_CHARSET', 'utf8mb4');

// WordPress writes its whole address into pages and scripts. In a browser that is the node URL, and
// WordPress is told of the request as the browser has made it.
$own_url = "http://{$_SERVER['HTTP_HOST']}/";
$public_url = $_SERVER['HTTP_BACKTAB_NODE_URL'] ?? $own_url;
[$scheme, , $host, $prefix] = explode('/', $public_url, 4);
$_SERVER['HTTP_HOST'] = $host;
$_SERVER['HTTPS'] = $scheme === 'https:' ? 'on' : 'off';
foreach (['REQUEST_URI', 'SCRIPT_NAME', 'PHP_SELF'] as $name) {
    $_SERVER[$name] = '/' . $prefix . ltrim($_SERVER[$name] ?? '', '/');
}
if (str_starts_with($_SERVER['HTTP_REFERER'] ?? '', $own_url)) {
    $_SERVER['HTTP_REFERER'] = $public_url . substr($_SERVER['HTTP_REFERER'], strlen($own_url));
}
define('WP_HOME', rtrim($public_url, '/'));
define('WP_SITEURL', WP_HOME);
unset($own_url, $public_url, $scheme, $host, $prefix, $name);

// The paths of cookies are those of the server.
define('COOKIEPATH', '/');
define('SITECOOKIEPATH', '/');
define('ADMIN_COOKIE_PATH', '/wp-admin');
define('PLUGINS_COOKIE_PATH', '/wp-content/plugins');

// The disk has Debian's directory for uploads, plugins and themes, with a link to the theme of the image.
define('WP_CONTENT_DIR', '/var/lib/wordpress/wp-content');
if (!is_dir(WP_CONTENT_DIR)) {
    mkdir(WP_CONTENT_DIR . '/plugins', recursive: true);
    mkdir(WP_CONTENT_DIR . '/themes');
    symlink(ABSPATH . 'wp-content/themes/twentytwentyfive', WP_CONTENT_DIR . '/themes/twentytwentyfive');
}
define('WPMU_PLUGIN_DIR', '/etc/wordpress/mu-plugins');
// Uploaded plugins and themes are unpacked onto the disk.
define('FS_METHOD', 'direct');
// nginx serves scripts faster than PHP joins them.
define('CONCATENATE_SCRIPTS', false);
define('WP_ALLOW_MULTISITE', false);
