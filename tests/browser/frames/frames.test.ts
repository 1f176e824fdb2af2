/** What browsers send past a service worker: written and sandboxed frames, objects, workers and more. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { assumption } from '../../support/assumption.ts';
import { Pages } from '../../support/pages.ts';
import { browserSetting } from '../../support/settings.ts';
import { becomes } from '../bundled-site/tab.ts';
import { canned, inFrame, serveCanned, showFrame } from '../e2e/support/canned-site.ts';
import { SocketServer } from '../e2e/support/socket-server.ts';

const policy = (text: string): string => `Content-Security-Policy: ${text}\r\n`;
const html = (body: string, headers = ''): string =>
  canned('text/html', `<!doctype html><body>${body}`, headers);
const CORS = 'Access-Control-Allow-Origin: *\r\n';
const script = (code: string): string => canned('text/javascript', code, CORS);
const svg = (content = '', headers = ''): string =>
  canned(
    'image/svg+xml',
    `<svg xmlns="http://www.w3.org/2000/svg" width="50" height="40"><rect/>${content}</svg>`,
    headers,
  );

const CONTENT = '<link rel=stylesheet href=/a.css><body><img alt="" src=/a.svg>';
const LOOK = `[document.images[0].offsetWidth, getComputedStyle(document.body).order].join()`;
const REPORT = `<script>onload = () => parent.postMessage([origin, ${LOOK}, self.ran, document.title].join(), '*')</script>`;
const MAIL = `<title>\xe4</title>${CONTENT}<script src=a.js></script>${REPORT}`;

const responses = {
  '*': html('$REQUEST'),
  '/a.css': canned('text/css', 'body { order: 3 }', CORS),
  '/a.js': script('ran = 1'),
  '/a.svg': svg('', CORS),
  '/photo.svg': svg(),
  '/reader': html('<img src=/photo.svg onload=0>'),
  '/active.svg': svg('<script href="/a.js"/>'),
  '/inert.svg': svg('<script>ran = 1</script>', policy("script-src 'none'")),
  '/a.pdf': canned('application/pdf', '%PDF-'),
  '/missing': html('').replace('200 OK', '404 Not Found'),
  '/app': html('<script defer src="/a.js"></script>'),
  '/strict': html('', policy("default-src 'self' 'unsafe-eval'")),
  '/only-blobs': html('', policy('worker-src blob:')),
  '/no-objects': html('', policy("object-src 'none'")),
  '/objects':
    html(`<object data=/a.svg></object><embed src=/a.svg><object data=/active.svg></object><script>
    onload = () => (atLoad = [...document.querySelectorAll('object, embed')].map((it) => !!it.getSVGDocument()?.querySelector('rect')).join())</script>`),
  '/inbox': html(
    '<iframe sandbox=allow-scripts src=mail></iframe><script>onmessage = ({ data }) => (early = data)</script>',
  ),
  '/no-scripts': html('<embed src=/a.svg>', policy("script-src 'none'")),
  '/only-title': canned('text/html', '<title>A</title>'),
  '/mail': canned('text/html; charset=iso-8859-1', MAIL),
  '/mail-without-images': canned('text/html; charset=iso-8859-1', MAIL, policy('img-src data:')),
  '/mail-without-scripts': html(MAIL, policy("script-src 'none'")),
  '/mail-in-sandbox': html(MAIL, policy('sandbox')),
  '/mail-with-link': html(
    '<a href=/next>a</a><script>onmessage = () => document.links[0].click()</script>',
  ),
  '/login': html('', 'Set-Cookie: secret=1\r\n'),
  '/echo.css': canned('text/css', '$REQUEST'),
  '/private': html('<img src=/page><link rel=stylesheet href=/echo.css>'),
  '/worker.js': script(`postMessage('runs')`),
  '/importer.js': script(`importScripts('/worker.js')`),
  '/strict.js': script(
    `// A comment\n'use strict'; postMessage((function () { return this ? 'sloppy' : 'runs' })())`,
  ),
};

let pages: Pages;
let page: Page;
let url: string;
before(async () => {
  pages = await Pages.start(browserSetting(), false);
  page = await pages.open();
  url = await serveCanned(page, responses);
  await page.evaluate(
    `(channel = new BroadcastChannel('backtab ${url}')).onmessage = ({ data }) => (log += data); 0`,
  );
});
after(() => pages.stop());

/** Shows a page with more HTML. Its last element is `it`, and `got` has its messages. */
async function visit(path = '', markup = ''): Promise<void> {
  await showFrame(page, url + path);
  await run(`parent.log = ''; got = []; onmessage = ({ data }) => got.push(data); loads = 0;
    document.body.insertAdjacentHTML('beforeend', ${JSON.stringify(markup)});
    (it = document.body.lastElementChild)?.addEventListener('load', () => loads++)`);
}
const run = (code: string): Promise<unknown> => inFrame(page, `${code}; 0`);
const sees = (code: string, expected: unknown): Promise<void> =>
  becomes(() => inFrame(page, code), expected);
const logs = (text: string): Promise<void> =>
  sees(`parent.log.includes(${JSON.stringify(text)}) || parent.log`, true);
const write = (markup: string): string =>
  `inner.document.open(); inner.document.write(${JSON.stringify(markup)}); inner.document.close()`;
const requestIn = (name: string): string => `${name}.document.body.textContent.split(' HTTP')[0]`;

for (const path of ['', 'app']) {
  for (const attribute of [
    '',
    'src=""',
    'src=" "',
    'src="ABOUT:blank#a"',
    'src="javascript:false"',
    'src=/page',
    'sandbox=allow-same-origin',
  ]) {
    test(`a written <iframe ${attribute}> at /${path} loads its files`, async () => {
      await visit(path);
      await run(`document.body.innerHTML = '<iframe ${attribute}></iframe>';
        inner = document.body.firstChild.contentWindow; ${write(CONTENT)}`);
      await sees(`with (inner) ${LOOK}`, '50,3');
    });
  }
}

for (const [name, code] of Object.entries({
  'in a shadow tree': `(root = document.body.attachShadow({ mode: 'closed' })).innerHTML = '<iframe></iframe>';
    inner = root.firstChild.contentWindow; ${write(CONTENT)}`,
  'in a written frame': `document.body.innerHTML = '<iframe></iframe>'; inner = frames[0];
    ${write('<iframe src=""></iframe>')}; inner = inner[0]; ${write(CONTENT)}`,
  'that is a <frame>': `document.body = document.createElement('frameset');
    inner = document.body.appendChild(document.createElement('frame')).contentWindow; ${write(CONTENT)}`,
  'with the result of a javascript: URL': `text = '${CONTENT}';
    document.body.innerHTML = '<iframe src="javascript:parent.text"></iframe>'; inner = frames[0]`,
})) {
  test(`a frame ${name} loads its files`, async () => {
    await visit();
    await run(code);
    await sees(`with (inner) ${LOOK}`, '50,3');
  });
}

test('a written frame has its style sheets under a strict policy', async () => {
  await visit('strict', '<iframe></iframe>');
  await run(`inner = frames[0]; ${write(CONTENT)}`);
  await sees('getComputedStyle(inner.document.body).order', '3');
  if (pages.browser === 'chromium') await logs('/a.svg: add blob:');
});

for (const [action, request] of [
  ['document.links[0].click()', 'GET /link'],
  ['document.forms[0].submit()', 'POST /form'],
  ['document.forms[0].requestSubmit()', 'POST /form'],
  [`location = '/assigned'`, 'GET /assigned'],
  [`document.open('/opened', '_self', '')`, 'GET /opened'],
]) {
  test(`${action} in a written frame stays on the node`, async () => {
    await visit('', '<iframe></iframe>');
    await run(
      `setTimeout(() => { inner = frames[0]; ${write('<a href=/link>a</a><form method=post action=/form></form>')}; inner.${action} })`,
    );
    await sees(requestIn('inner'), request);
  });
}

test('a pop-up that gets its location later ends on the node', async () => {
  await visit();
  await run(`inner = open(); inner.location = '/later'`);
  await sees(requestIn('inner'), 'GET /later');
  await run('inner.close()');
});

test("a sandboxed frame in the server's HTML shows its page", async () => {
  await showFrame(page, `${url}inbox`);
  await sees('early', 'null,50,3,1,ä');
});

test("a page that cannot run backtab's script is reported", async () => {
  await visit('', '<iframe src=/no-scripts></iframe><iframe src=/mail-in-sandbox></iframe>');
  await logs('/no-scripts cannot show its <embed>');
  await logs('/mail-in-sandbox has no origin');
});

const chromiumOnly = { skip: browserSetting() !== 'chromium' && 'the node gets the request' };
test('a synchronous request for the web host is reported', chromiumOnly, async () => {
  await visit();
  await run(`(request = new XMLHttpRequest()).open('GET', '/now', false); request.send()`);
  await sees('request.status', 404);
  await logs('synchronous XMLHttpRequest for /now');
});

test("a written frame's own observer gets elements of its own classes", async () => {
  await visit('', '<iframe></iframe>');
  const observe = `new MutationObserver(([{ addedNodes }]) => (isOwn = addedNodes[0] instanceof Element))
    .observe(document.body, { childList: true }); document.body.innerHTML = '<p>'`;
  await run(`frames[0].eval(${JSON.stringify(observe)})`);
  await sees('frames[0].isOwn', true);
});

test('a page with only a title has the same hooks', async () => {
  await showFrame(page, `${url}only-title`);
  await sees('navigator.serviceWorker.getRegistrations().then((all) => all.length)', 0);
});

test('document.open opens a window of the node', async () => {
  await visit('', `<iframe name=f></iframe><button onclick="open('/help', 'f', '')"></button>`);
  await run('it.click()');
  await sees(requestIn('f'), 'GET /help');
});

test('a page that has replaced itself keeps its forms on the node', async () => {
  await visit();
  await run(`inner = window; ${write('<form method=post action=/form></form>')}`);
  await run('setTimeout(() => document.forms[0].requestSubmit())');
  await sees(requestIn('window'), 'POST /form');
});

test(
  assumption(
    "an open document in a frame delays its page's load event",
    'shim/src/service-worker/in-page/embedded.ts',
  ),
  async () => {
    await visit('objects');
    await sees('atLoad', 'true,true,true');
  },
);

for (const path of ['', 'strict']) {
  for (const [tag, name] of [
    ['object', 'data'],
    ['embed', 'src'],
  ]) {
    test(`<${tag}> at /${path} shows an image and then a page`, async () => {
      await visit(path, `<${tag} ${name}=/a.svg>`);
      await sees(
        `[loads, frames[0].innerWidth, frames[0].innerHeight, it.getAttribute('${name}')].join()`,
        '1,50,40,/a.svg',
      );
      await run(`it.${name} = '/page'`);
      await sees(requestIn('frames[0]'), 'GET /page');
      await run('it.remove()');
      await sees('frames.length', 0);
    });
  }
}

test("an object's file keeps its policy", async () => {
  for (const [name, seen] of [
    ['active', '1,1,80'],
    ['inert', '1,,80'],
  ]) {
    await visit('', `<style>object { width: 100px }</style><object data=/${name}.svg>`);
    await sees('[loads, it.contentWindow.ran, it.contentWindow.innerHeight].join()', seen);
  }
});

test('an object that cannot be shown has its fallback', async () => {
  for (const [path, file] of [
    ['', 'missing'],
    ['no-objects', 'a.svg'],
    ['', 'a.pdf'],
  ]) {
    await visit(path, `<object data=/${file} onerror="failed = true"><p>fallback`);
    await sees('failed && it.firstChild.offsetHeight > 0', true);
  }
  await logs('cannot show /a.pdf');
});

test('a sandboxed frame shows a page with its files, and has no origin', async () => {
  await visit('', '<iframe sandbox=allow-scripts src=/mail></iframe>');
  await sees('[got, loads, it.sandbox].join()', 'null,50,3,1,ä,1,allow-scripts');
  await run(`it.src = '/mail-without-images'`);
  await sees('got[1]', 'null,0,3,1,ä');
  await run(`it.srcdoc = ${JSON.stringify(MAIL)}`);
  await sees('got[2]', 'null,50,3,1,ä');
});

test("a sandboxed frame runs no script that its attribute or its page's policy forbids", async () => {
  await visit('', '<iframe sandbox src=/mail></iframe>');
  await sees('loads', 1);
  await run(`it.sandbox = 'allow-scripts'; it.src = '/mail-without-scripts'`);
  await sees('loads', 2);
  await run(`it.src = '/mail-in-sandbox'`);
  await sees('loads', 3);
  await run(`it.src = '/mail-without-images'`);
  await sees('got.join()', 'null,0,3,1,ä');
});

test("a sandboxed page cannot read the node's pages, or use its cookies", async () => {
  await visit('login', '<iframe sandbox=allow-scripts src=/private></iframe>');
  await sees('loads', 1);
  const copies = String(
    await inFrame(page, `it.srcdoc.match(/(?<=base64,)[^"]*/g).map(atob).join()`),
  );
  assert.match(copies, /GET \/echo.css/);
  assert.doesNotMatch(copies, /secret|GET \/page/);
  await logs('cannot load /page');
});

test("a sandboxed page's scripts get no file that CORS keeps from them", async () => {
  for (const sandbox of ['', 'allow-scripts']) {
    await visit('', `<iframe sandbox="${sandbox}" src=/reader></iframe>`);
    await sees(`loads === 1 && String(it.srcdoc.includes('base64'))`, String(sandbox === ''));
  }
  await logs('send Access-Control-Allow-Origin');
});

test('a sandboxed srcdoc that needs no files is shown', async () => {
  const text = `<a href=/next></a><script>parent.postMessage(document.links[0].href, '*')</script>`;
  await visit('', `<iframe sandbox=allow-scripts srcdoc="${text}"></iframe>`);
  await sees('got.at(-1)', `${url}next`);
});

test('a link that leaves a sandboxed copy is reported', async () => {
  await visit('', '<iframe sandbox=allow-scripts src=/mail-with-link></iframe>');
  await sees('loads', 1);
  await run(`frames[0].postMessage(0, '*')`);
  await logs('has navigated a frame');
});

const blob = (code: string): string =>
  `source = URL.createObjectURL(new Blob([\`${code}\`], { type: 'text/javascript' }))`;
const IMPORT = `importScripts('\${origin}/worker.js')`;
for (const [name, worker, path] of [
  ['imports a root path', `Worker('/importer.js')`],
  ['stays in strict mode', `Worker('/strict.js')`],
  ['from a Blob imports a script', `Worker(${blob(IMPORT)})`],
  [
    'from a Blob imports a script where only blobs are allowed',
    `Worker(${blob(IMPORT)})`,
    'only-blobs',
  ],
  [
    'from a Blob imports a module',
    `Worker(${blob(`import '\${origin}/worker.js'`)}, { type: 'module' })`,
  ],
  [
    'from a Blob is shared',
    `SharedWorker(${blob(`onconnect = ({ ports }) => { postMessage = (it) => ports[0].postMessage(it); ${IMPORT} }`)}).port`,
  ],
]) {
  test(`a worker ${name}`, async () => {
    await visit(path);
    await run(
      `source = ''; (worker = new ${worker}).onmessage = onmessage; URL.revokeObjectURL(source)`,
    );
    await sees('got.join()', 'runs');
  });
}

test('an upload reports its progress and its end once, before the response', async () => {
  for (const [then, events] of [
    ['', 'progress 9,load 9,loadend 9,200'],
    ['request.abort()', 'abort 0,loadend 0,0'],
  ]) {
    await visit();
    await run(`request = new XMLHttpRequest();
      for (const type of ['progress', 'load', 'abort', 'loadend'])
        request.upload['on' + type] = ({ loaded }) => got.push(type + ' ' + loaded);
      request.onloadend = () => got.push(request.status);
      request.open('POST', '/upload'); request.send(new Blob(['123456789'])); ${then}`);
    await sees('got.join()', events);
  }
});

test('a page that removes all service workers and caches keeps its node and its cookies', async () => {
  await visit('login');
  await inFrame(
    page,
    `(async ({ serviceWorker: workers }) => {
    for (const each of [...(await workers.getRegistrations()), await workers.ready]) await each.unregister();
    await caches.open('own');
    for (const name of (names = await caches.keys())) await caches.delete(name);
    await workers.register('/own.js').catch(() => {});
  })(navigator)`,
  );
  await sees('names.join()', 'own');
  await logs('/own.js is not registered');
  await visit('next');
  await sees(`document.body.textContent.includes('Cookie: secret=1')`, true);
});

// These come last, because some workers above need theirs to be the only site.
test('frames without a service worker reach other servers, and not the own address', async (t) => {
  const listen = async (paths: Set<unknown>): Promise<number> => {
    const server = createServer((request, response) => {
      paths.add(request.url);
      response.end();
    });
    t.after(() => server.close().closeAllConnections());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    // cast: it listens on TCP.
    return (server.address() as AddressInfo).port;
  };
  const [atOwn, atOther] = [new Set(), new Set()];
  const [own, other] = [await listen(atOwn), await listen(atOther)];
  const content = (name: string): string =>
    `<img src=http://127.0.0.1:${own}/${name} onerror=this.onerror=null;src='http://127.0.0.1:${other}/${name}'>`;
  const body = `<iframe sandbox=allow-scripts srcdoc="${content('srcdoc')}"></iframe>
    <iframe sandbox=allow-scripts srcdoc="<script>fetch('http://127.0.0.1:${own}/').catch(() => fetch('http://127.0.0.1:${other}/script'))</script>"></iframe>
    <iframe src="data:text/html;base64,${btoa(content('data'))}"></iframe>`;
  await showFrame(page, await serveCanned(page, { '*': html(body) }, 'guarded', own));
  await run(`inner = document.body.appendChild(document.createElement('iframe')).contentWindow; ${write(content('written'))};
    src = URL.createObjectURL(new Blob(["${content('blob')}"], { type: 'text/html' }));
    document.body.append(Object.assign(document.createElement('iframe'), { sandbox: 'allow-scripts', src }));
    document.body.append(Object.assign(document.createElement('iframe'), { sandbox: 'allow-scripts', srcdoc: "${content('inserted')}" }))`);
  await becomes(
    () => atOther,
    new Set(['/blob', '/data', '/inserted', '/script', '/srcdoc', '/written']),
  );
  assert.deepEqual(atOwn, new Set());
});

test("a written frame's WebSocket reaches the node, also as a subclass", async (t) => {
  const server = await SocketServer.start();
  t.after(() => server.stop());
  await showFrame(page, await server.serveAsNode(page));
  const code = `class Own extends WebSocket { greet() { this.send(this instanceof WebSocket) } }
    socket = new Own('ws://web:8080/'); socket.onopen = socket.greet; socket.onmessage = ({ data }) => (echo = data)`;
  await run(`inner = document.body.appendChild(document.createElement('iframe')).contentWindow;
    ${write(`<script>${code}</script>`)}`);
  await sees('inner.echo', 'true');
});
