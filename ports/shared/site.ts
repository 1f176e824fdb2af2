/** What the web servers share. */
import type { Files } from 'backtab/server';

/** The document root. */
export const SITE = '/site';

/** Media types by file name extension. */
export const mediaTypes = Object.entries({
  html: 'text/html; charset=utf-8',
  css: 'text/css; charset=utf-8',
  txt: 'text/plain; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  mjs: 'text/javascript; charset=utf-8',
  json: 'application/json',
  xml: 'application/xml',
  pdf: 'application/pdf',
  wasm: 'application/wasm',
  svg: 'image/svg+xml',
  png: 'image/png',
  jpg: 'image/jpeg',
  jpeg: 'image/jpeg',
  gif: 'image/gif',
  webp: 'image/webp',
  ico: 'image/x-icon',
  woff2: 'font/woff2',
});

/** The document root and its files, by absolute path. */
export function siteFiles(site: Files = {}): Files {
  const files = Object.entries(site).map(
    ([path, data]) => [`${SITE}/${path.replace(/^\/+/, '')}`, data] as const,
  );
  return { [`${SITE}/`]: '', ...Object.fromEntries(files) };
}
