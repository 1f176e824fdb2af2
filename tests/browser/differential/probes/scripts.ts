/** The interfaces with which scripts and workers send requests. */
import { derive, type Probe, type Probes } from './probe.ts';

const post = `{ method: 'POST', body: 'note' }`;
const xhr = (isAsync: boolean): string => `const request = new XMLHttpRequest();
  const end = event(request, 'loadend');
  request.open('POST', '@/a.txt', ${isAsync});
  request.setRequestHeader('X-Requested-With', 'XMLHttpRequest');
  request.send('note');
  await end;
  return [request.status, request.responseText]`;
// The server refuses the handshake. Messages have tests of their own.
const socket = `new WebSocket('@/a.txt'.replace('http', 'ws'))`;
const addImage = (code: string): string => `${code}; return loaded(box.querySelector('img'))`;

const calls = {
  fetch: `const { status, type, redirected, headers } = await fetch('@/a.txt?a=%2F#b');
    return [status, type, redirected, headers.get('x-answer')]`,
  'fetch-post': `return text('@/a.txt', ${post})`,
  'fetch-request': `return text(new Request('@/a.txt', { method: 'PUT', body: '1', headers: { 'X-Token': 'a' } }))`,
  'fetch-url': `return text(new URL('@/a.txt', location.href), { method: 'DELETE' })`,
  'fetch-same-origin': `return text('@/a.txt', { mode: 'same-origin' })`,
  'fetch-no-cors': `return text('@/a.txt', { mode: 'no-cors' })`,
  'fetch-no-cookies': `return text('@/a.txt', { credentials: 'omit' })`,
  'fetch-no-scheme': `return text('@/a.txt'.replace('http:', ''))`,
  'fetch-location': `return text(location.origin + '~/a.txt')`,
  'fetch-keepalive': `return text('@/a.txt', { ...${post}, keepalive: true })`,
  'fetch-metadata': `return text('~/a.txt?metadata')`,
  'fetch-other-site': `return fetch('https://other.example/', { mode: 'no-cors' })
    .then(({ type }) => type, () => 'blocked')`,
  xhr: xhr(true),
  'xhr-sync': xhr(false),
  'xhr-upload': `const [request, body] = [new XMLHttpRequest(), new FormData()];
    const events = new Set();
    for (const type of ['loadstart', 'progress', 'load', 'loadend'])
      request.upload.addEventListener(type, () => events.add(type));
    body.append('file', new File(['note'], 'a.txt'));
    request.open('POST', '@/a.txt');
    request.send(body);
    await event(request, 'loadend');
    return [...events]`,
  beacon: `return navigator.sendBeacon('@/a.txt', 'note')`,
  'event-source': `const source = new EventSource('@/a.events');
    return message(source).finally(() => source.close())`,
  'web-socket': `await event(${socket}, 'close')`,
  'cache-add': `const cache = await caches.open('probe');
    await cache.add('@/a.txt');
    return (await cache.match('@/a.txt')).text()`,
  import: `return (await import('@/a.mjs')).default`,
  'font-face': `await new FontFace('b', 'url(@/a.woff)').load().catch(() => {})`,
  'new-audio': `return loaded(new Audio('@/a.wav'))`,
  'new-image': `const image = Object.assign(new Image(), { src: '@/a.png' });
    await image.decode();
    const canvas = create('canvas').getContext('2d');
    canvas.drawImage(image, 0, 0);
    return canvas.getImageData(0, 0, 1, 1).data.join()`,
  'set-srcset': addImage(`box.append(create('img', { srcset: '@/a.png 1x' }))`),
  'set-attribute': addImage(`box.appendChild(new Image()).setAttribute('src', '@/a.png')`),
  'set-script': `return loaded(box.appendChild(create('script', { src: '@/a.js' })))`,
  'set-link': `return loaded(box.appendChild(create('link', { rel: 'stylesheet', href: '@/a.css' })))`,
  'set-iframe': `return title(box.appendChild(create('iframe', { src: '@/a.html' })))`,
  'set-svg': `box.innerHTML = '<svg><image/><image/></svg>';
    const [first, second] = box.firstChild.children;
    first.href.baseVal = '@/a.png';
    second.setAttributeNS('http://www.w3.org/1999/xlink', 'xlink:href', '@/b.png')`,
  'set-style': `box.style.backgroundImage = 'url(@/a.png)'`,
  'set-property': `box.style.setProperty('background', 'url(@/a.png)')`,
  'adopted-sheet': `const sheet = new CSSStyleSheet();
    sheet.replaceSync('#box { background: url(@/a.png) }');
    sheet.insertRule('#box::before { content: url(@/b.png) }');
    document.adoptedStyleSheets.push(sheet)`,
  'adjacent-html': addImage(`box.insertAdjacentHTML('beforeend', '<img src="@/a.png">')`),
  'dom-parser': addImage(
    `box.append(new DOMParser().parseFromString('<img src="@/a.png">', 'text/html').images[0])`,
  ),
  'range-fragment': `box.append(new Range().createContextualFragment('<script src="@/a.js"></script>'));
    return loaded(box.lastChild)`,
  'shadow-html': `const root = box.attachShadow({ mode: 'closed' });
    root.innerHTML = '<img src="@/a.png"><iframe src="@/a.html"></iframe>';
    return Promise.all([loaded(root.firstChild), title(root.lastChild)])`,
  'audio-worklet': `await new OfflineAudioContext(1, 1, 8000).audioWorklet.addModule('@/a.mjs')`,
  'service-worker': `await (await navigator.serviceWorker.register('@/a.js')).unregister()`,
};

export const scripts: Probes = {
  ...derive('', calls, (script) => ({ html: 'text', script })),
  'fetch-redirect': {
    script: `const response = await fetch('@/moved.txt', ${post});
      return [response.redirected, await response.text()]`,
    files: { 'moved.txt': ['307 Temporary Redirect', 'Location: @/a.txt', ''] },
  },
  'fetch-later': {
    script: `fetchLater('@/a.txt', { ...${post}, activateAfter: 0 })`,
    only: 'chromium',
  },
  'paint-worklet': { script: `await CSS.paintWorklet.addModule('@/a.mjs')`, only: 'chromium' },
  'document-write': {
    html: '<script src="~/write.js"></script>',
    files: { 'write.js': `document.write('<script src="@/a.js"></script><img src="@/a.png">')` },
    script: 'return loaded(box.lastChild)',
  },
};

const worker = (code: string, type = 'classic', url = '~/worker.js'): Probe => ({
  script: `return message(new Worker('${url}', { type: '${type}' }))`,
  files: { 'worker.js': code, 'inner.js': 'postMessage(1)' },
});
const posted = (url: string): string =>
  `fetch(${url}, ${post}).then((response) => response.text(), () => 'failed')`;

export const workers: Probes = {
  worker: worker(`importScripts('~/a.js'); postMessage(1)`, 'classic', '@/worker.js'),
  'worker-fetch': worker(`${posted(`'@/a.txt'`)}.then(postMessage)`),
  'worker-import-scripts': worker(`importScripts('@/a.js'); postMessage(1)`),
  'worker-module': worker(`import value from '@/a.mjs'; postMessage(value)`, 'module'),
  'worker-nested': {
    ...worker(`const inner = new Worker('@/inner.js');
      inner.onmessage = inner.onerror = ({ type }) => postMessage(type)`),
    // In Firefox under WebDriver, `new Worker` in a worker can hang, also on an ordinary server.
    only: 'chromium',
  },
  'worker-web-socket': worker(`${socket}.onerror = () => postMessage(1)`),
  'worker-shared': {
    script: `const worker = new SharedWorker('@/worker.js');
      worker.port.start();
      return Promise.race([message(worker), message(worker.port)])`,
    files: {
      'worker.js': `onconnect = async ({ ports }) => ports[0].postMessage(await ${posted(`'@/a.txt'`)})`,
    },
  },
  'worker-blob': {
    script: `return message(new Worker(blob(\`importScripts(new URL('@/a.js', origin));
      ${posted(`new URL('@/a.txt', origin)`)}.then(postMessage)\`)))`,
    violatesPolicy: true,
  },
};
