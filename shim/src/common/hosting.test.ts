import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isHtmlInstead, remedyFor } from '../hosting.ts';

function isRefused(path: string, type: string, text: string): boolean {
  const response = new Response(null, { headers: { 'content-type': type } });
  return isHtmlInstead(`https://site.example/${path}`, response, new TextEncoder().encode(text));
}

test('a page in place of another file is recognized, however it begins', () => {
  for (const page of [
    '<!DOCTYPE html>',
    '\ufeff\r\n <html lang=en>',
    '<!-- built today -->',
    '<?xml version="1.0"?>\n<html>',
    '<script type="module" src="/@vite/client"></script>',
    '<h1>Not found</h1>',
  ]) {
    assert.ok(isRefused('Procfile?a.html', 'text/html; charset=utf-8', page), page);
    assert.ok(isRefused('a.wasm', 'application/wasm', page), page);
  }
});

test('pages, templates, and files with a wrong type are accepted', () => {
  for (const [path, type, text] of [
    ['index.HTML?v=1', 'text/html', '<!doctype html>'],
    ['base.j2', 'application/octet-stream', '<!doctype html>'],
    ['index.php', 'text/html', '<?php echo 1;'],
    ['a.sql', 'text/html', "SELECT '<html>'"],
    ['a.tar', 'text/html', '<html>\0\0'],
  ] as const)
    assert.ok(!isRefused(path, type, text), path);
});

test('only a file among the pre-bundled dependencies of Vite gets its remedy', () => {
  assert.match(remedyFor('http://localhost/a/node_modules/.vite/deps/a.wasm', ''), /optimizeDeps/);
  assert.equal(remedyFor('https://vite.example/invite/deps/a.wasm', 'usual'), 'usual');
});
