<?php
/**
 * Plugin Name: In a tab
 * Description: Keeps WordPress off the Internet, and sends its requests for itself to nginx.
 */

// Scheduled events and Site Health request the site's own address, which only the browser knows.
add_filter('pre_http_request', function ($response, $arguments, $url) {
    static $is_forwarded = false;
    if ($is_forwarded) {
        return $response;
    }
    if (!str_starts_with("$url/", WP_HOME . '/')) {
        return new WP_Error('http_request_not_executed', 'This site runs without the Internet.');
    }
    $arguments['headers'] = ['Backtab-Node-Url' => WP_HOME . '/'] + (array) $arguments['headers'];
    $arguments['reject_unsafe_urls'] = false;
    $is_forwarded = true;
    $response = wp_remote_request('http://web' . substr($url, strlen(WP_HOME)), $arguments);
    $is_forwarded = false;
    return $response;
}, 10, 3);

// FPM's workers share one thread, so scheduled events wait until the visitor has the page.
remove_action('init', 'wp_cron');
add_action('shutdown', function () {
    if (PHP_SAPI === 'fpm-fcgi' && !wp_doing_cron() && did_action('wp_loaded')) {
        fastcgi_finish_request();
        _wp_cron();
    }
}, PHP_INT_MAX);

// These show what comes from WordPress.org, Gravatar or Openverse.
remove_action('wp_head', 'print_emoji_detection_script', 7);
remove_action('embed_head', 'print_emoji_detection_script');
remove_action('enqueue_block_editor_assets', 'wp_enqueue_editor_block_directory_assets');
add_action('admin_init', fn () => remove_action('admin_print_scripts', 'print_emoji_detection_script'));
add_action('wp_dashboard_setup', fn () => remove_meta_box('dashboard_primary', 'dashboard', 'side'));
add_filter('should_load_remote_block_patterns', '__return_false');
add_filter('get_avatar_url', fn () => includes_url('images/w-logo-blue.png'));
add_filter('block_editor_settings_all', fn ($all) => ['enableOpenverseMediaCategory' => false] + $all);

// A browser prefetches past the service worker.
add_filter('wp_speculation_rules_configuration', '__return_null');

add_filter('login_message', fn ($message) => $message .
    '<p class="message">Log in as <b>admin</b>, with the password <b>password</b>.</p>');
