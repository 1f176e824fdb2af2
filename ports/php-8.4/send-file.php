<?php
// Sends the file DOCUMENT_URI below DOCUMENT_ROOT. Nodes share no files, so a web server has this
// script send those that PHP has written, such as uploads.

$root = realpath($_SERVER['DOCUMENT_ROOT']);
$name = $_SERVER['DOCUMENT_URI'];
$path = str_contains($name, "\0") ? false : realpath("$root/$name");
$is_private = preg_match('~/\.|\.(php\d?|phtml|phar)$~i', $name);
if (!$root || !$path || $is_private || !str_starts_with($path, rtrim($root, '/') . '/') || !is_file($path)) {
    http_response_code(404);
    exit;
}

// Their contents would pass for plain text.
$type = match (strtolower(pathinfo($path, PATHINFO_EXTENSION))) {
    'css' => 'text/css',
    'js', 'mjs' => 'text/javascript',
    'json' => 'application/json',
    'svg' => 'image/svg+xml',
    'htm', 'html' => 'text/html',
    default => mime_content_type($path),
};
header("Content-Type: $type");
header('Content-Length: ' . filesize($path));
header('Last-Modified: ' . gmdate(DATE_RFC7231, filemtime($path)));
readfile($path);
