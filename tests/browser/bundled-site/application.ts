/** One small web application, served by a process of this machine and as a bundle. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import sirv from 'sirv';

const scratch = mkdtempSync(join(tmpdir(), 'backtab-site-'));
const at = (path: string): string => join(scratch, path);
const tool = join(import.meta.dirname, '../../../backtab');
const source = join(import.meta.dirname, 'canned-server.c');

mkdirSync(at('responses'));
mkdirSync(at('www/to-host'), { recursive: true });
writeFileSync(at('www/to-host/index.html'), '<title>Host</title>');
mkdirSync(at('www/docs'));
writeFileSync(at('www/docs/index.html'), '<title>Docs</title>');
execFileSync('cc', ['-pthread', source, '-o', at('server')]);
execFileSync('node', [tool, 'cc', '-O1', '-pthread', source, '-o', at('server.wasm')]);
const server = spawn(at('server'), ['127.0.0.1', '0', at('responses')]);
const port = Number(String((await once(server.stdout, 'data'))[0]));
const host = createServer(sirv(at('www'), { dev: true })).listen(0, '127.0.0.1');
await once(host, 'listening');
after(() => {
  server.kill();
  host.close().closeAllConnections();
  rmSync(scratch, { recursive: true, force: true });
});

/** The application on an ordinary server. */
export const plainUrl = `http://127.0.0.1:${port}/`;

/** The same server under another origin. Its pages refuse to be shown in a frame. */
export const outsideUrl = `http://outside.localhost:${port}/`;

// cast: a server that listens on TCP has an AddressInfo.
const hostPort = (host.address() as AddressInfo).port;

/** The static host under a name that the gateway does not take for a node's. */
export const publicUrl = `http://public.localhost:${hostPort}/`;

const response = (type: string, body: string, ...headers: string[]): string =>
  ['HTTP/1.1 200 OK', 'Connection: close', `Content-Type: ${type}`, ...headers, '', body].join(
    '\r\n',
  );
const redirect = (location: string): string =>
  response('text/plain', 'moved', `Location: ${location}`).replace('200 OK', '302 Found');
const page = (body: string, ...headers: string[]): string =>
  response(
    'text/html; charset=utf-8',
    `<!doctype html><meta name="viewport" content="width=device-width">${body}<plaintext>$`,
    // Django's defaults.
    ...['Cross-Origin-Opener-Policy: same-origin', 'X-Frame-Options: DENY', ...headers],
  );

const responses = {
  other: page('<title>A page</title><form method="post" action="/sent"><input name="a"></form>'),
  two: page('<title>Two</title>'),
  app: page('<script defer src="/script.js"></script>'),
  strict: page('', "Content-Security-Policy: frame-src 'none'; img-src 'self' data:"),
  'strict-app': page(
    '<script defer src="/script.js"></script>',
    'Content-Security-Policy: frame-src https://video.example',
  ),
  long: page(`<title>Long</title><link rel="stylesheet" href="/paper.css"><nav>Menu</nav>
    <img src="/image.svg" onload="top.loads = (top.loads ?? 0) + 1">${'<p>A row'.repeat(200)}<h1 id="end">End</h1>`),
  paper: response(
    'text/css',
    `:root { scroll-behavior: smooth } body > p { height: 2rem; margin: 0; background: url(/image.svg) }
    nav { height: 3000px } @page { size: A5 } @media print { nav, plaintext { display: none } h1 { break-before: page } }`,
  ),
  framed: response('text/html', '<title>Framed</title><p>'),
  login: page('<input hidden autofocus><input id="user" autofocus>'),
  worker: response(
    'text/javascript',
    `/* A comment. */ 'use strict';
    indexedDB.open(name).onsuccess = async () => {
      const file = await (await navigator.storage.getDirectory()).getFileHandle(name, { create: true });
      self.held = await file.createSyncAccessHandle();
      postMessage((function () { return this === undefined })());
    }`,
  ),
  importer: response('text/javascript', 'import "/worker.js"'),
  text: response('text/plain', '$'),
  'to-text': redirect('/text.txt'),
  'to-outside': redirect(`${outsideUrl}redirected`),
  'to-image': redirect(`${outsideUrl}image.svg`),
  'to-host': redirect(`${publicUrl}to-host/`),
  'to-docs': redirect(`${publicUrl}docs/`),
  'to-stored': redirect(`${publicUrl}two`),
  'host-link': page(`<a href="${publicUrl}docs/">a</a>`),
  'scriptless-link': page(
    `<a href="${publicUrl}docs/">a</a>`,
    "Content-Security-Policy: script-src 'none'",
  ),
  missing: response('text/html', 'missing').replace('200 OK', '404 Not Found'),
  table: response('text/csv', 'a,b'),
  named: response('text/csv', 'c,d', 'Content-Disposition: attachment; filename="by server.csv"'),
  image: response(
    'image/svg+xml',
    '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="7"/>',
  ),
  sheet: response('text/css', '@import "imported.css"; p { color: rgb(1, 2, 3) }'),
  imported: response('text/css', 'p::before { display: block; content: url(/image.svg) }'),
  script: response('text/javascript', 'self.runs = (self.runs ?? 0) + 1'),
};
for (const [name, text] of Object.entries(responses)) writeFileSync(at(`responses/${name}`), text);

let bundles = 0;

/** Bundles the application with these keys, and returns its URL on a static host. */
export function bundle(keys: object = {}, directory = '/responses'): string {
  const web = { name: 'web', program: 'server.wasm', args: ['0.0.0.0', '80', directory] };
  const nodes = [{ ...web, dir: ['/responses=responses'] }];
  writeFileSync(
    at('stack.json'),
    JSON.stringify({ title: 'Demo', open: 'web:80', nodes, ...keys }),
  );
  const path = `any path/${++bundles}/`;
  execFileSync('node', [tool, 'bundle', at('stack.json'), at(`www/${path}`)]);
  return new URL(path, `http://127.0.0.1:${hostPort}`).href;
}
