<?php
// Installs WordPress into an empty database. It leaves an installed site alone.

// WordPress would print a page for an error, and exit with 0.
require '/usr/share/wordpress/wp-includes/plugin.php';
add_filter('wp_die_handler', fn () => fn ($error) => throw new Exception(is_wp_error($error) ? $error->get_error_message() : $error));

define('WP_INSTALLING', true);
$_SERVER['HTTP_HOST'] = 'web';
require '/usr/share/wordpress/wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
if (is_blog_installed()) {
    exit;
}

add_filter('pre_wp_mail', '__return_true');
// The installer would ask nginx whether such addresses work, and nginx starts later.
add_filter('pre_option_permalink_structure', fn () => '/%postname%/');
$admin = wp_install('WordPress in a tab', 'admin', 'admin@example.com', false, '', 'password')['user_id'];
remove_all_filters('pre_option_permalink_structure');
$wp_rewrite->set_permalink_structure('/%postname%/');
// The installer's rules lack those that WordPress adds later in a request.
delete_option('rewrite_rules');
// It would otherwise ask for a confirmation of the address, half a year after the build.
update_option('admin_email_lifespan', PHP_INT_MAX);
// The pictures of the editors' guides come from WordPress.org.
$no_guides = array_fill_keys(['welcomeGuide', 'welcomeGuideStyles', 'welcomeGuidePage', 'welcomeGuideTemplate'], false);
update_user_meta($admin, 'wp_persisted_preferences', ['core/edit-post' => $no_guides, 'core/edit-site' => $no_guides]);

// The site will move, so its links are paths.
wp_update_post([
    'ID' => 1,
    'post_content' => '<!-- wp:paragraph --><p>This is WordPress on nginx, PHP-FPM and MariaDB, which all run in your browser. '
        . '<a href="/wp-admin/post-new.php">Log in and write a post</a>. It will still be here when you come back.</p><!-- /wp:paragraph -->',
]);
echo "WordPress is installed.\n";
