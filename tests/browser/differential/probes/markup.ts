/** The elements of HTML and SVG, and the properties and rules of CSS, that load something. */
import { derive, type Probe, type Probes } from './probe.ts';

const loads = (html: string, selector = '*'): Probe => ({
  html,
  script: `const target = box.querySelector('${selector}');
    return [await loaded(target), target.naturalWidth ?? target.duration]`,
});
const sheet = (css: string): Probe => ({
  ...loads('<link rel="stylesheet" href="~/sheet.css"><p>text</p>'),
  files: { 'sheet.css': css },
});
const svg = (content: string): string => `<svg width="9" height="9">${content}</svg>`;
const use = (attribute: string): Probe => ({
  html: svg(`<use ${attribute}="@/a.svg#shape"/>`),
  script: 'return until(() => element.firstChild.getBBox().width)',
});

export const elements = {
  img: loads('<img src="@/a.png?a=1&amp;b=%2F">'),
  'img-unquoted': loads('<IMG SRC=@/a.png>'),
  'img-crossorigin': loads('<img crossorigin src="@/a.png">'),
  'img-srcset': loads('<img srcset="@/unused.png 3x,@/a.png?1,2 1x">'),
  'img-redirect': {
    ...loads('<img src="~/moved.png">'),
    files: { 'moved.png': ['302 Found', 'Location: @/a.png', ''] },
  },
  picture: loads('<picture><source srcset="@/a.png"><img></picture>', 'img'),
  'input-image': loads('<input type="image" src="@/a.png">'),
  background: { html: '<table background="@/a.png"><tr><td background="@/b.png">text</table>' },
  audio: loads('<audio preload="auto" src="@/a.wav"></audio>'),
  video: loads('<video preload="auto" src="@/a.wav"></video>'),
  'video-source': loads('<video preload="auto"><source src="@/a.wav"></video>'),
  'video-poster': { html: '<video poster="@/a.png"></video>' },
  track: loads('<video src="~/a.wav"><track default src="@/a.vtt"></video>', 'track'),
  stylesheet: { html: '<link rel="stylesheet" href="@/a.css">', script: 'return isStyled(box)' },
  preload: loads('<link rel="preload" as="style" href="@/a.css">'),
  'preload-srcset': loads('<link rel="preload" as="image" imagesrcset="@/a.png 1x">'),
  'style-element': {
    html: '<style>@import "@/a.css"; #box { background: url(@/a.png) }</style>text',
    script: 'return isStyled(box)',
    violatesPolicy: true,
  },
  'style-attribute': {
    html: '<p style="background: url(&quot;@/a.png&quot;)">text</p>',
    violatesPolicy: true,
  },
  'svg-image': { html: svg('<image href="@/a.png"/><image xlink:href="@/b.png"/>') },
  'svg-use': use('href'),
  'svg-use-xlink': use('xlink:href'),
  'svg-fill': { html: svg('<rect width="9" height="9" fill="url(@/a.svg#paint)"/>') },
  'svg-filter-image': {
    html: svg(
      '<filter id="f"><feImage href="@/a.png"/></filter><rect width="9" height="9" filter="url(#f)"/>',
    ),
  },
  iframe: { html: '<iframe src="@/a.html"></iframe>', script: 'return title(element)' },
  object: { html: '<object data="@/a.html"></object>' },
  embed: { html: '<embed src="@/a.svg" type="image/svg+xml">' },
} satisfies Probes;

/** The same elements in HTML that a script has fetched. */
export const fetchedElements = derive<Probe>('fetched-', elements, (probe) => ({
  ...probe,
  html: '',
  files: { ...probe.files, 'part.html': probe.html ?? '' },
  script: `box.innerHTML = await text('~/part.html'); element = box.firstChild; ${probe.script ?? ''}`,
}));

export const otherMarkup: Probes = {
  'img-lazy': loads('<img loading="lazy" src="@/a.png">'),
  'img-no-referrer': loads('<img referrerpolicy="no-referrer" src="@/a.png">'),
  script: loads('<script src="@/a.js"></script>'),
  'script-async': loads('<script async crossorigin src="@/a.js"></script>'),
  'svg-script': { html: svg('<script href="@/a.js"></script>') },
  prefetch: { html: '<link rel="prefetch" href="@/a.txt">' },
  // Chromium without a window loads no icons.
  icon: { head: '<link rel="icon" href="@/a.png">', only: 'firefox' },
  'link-header': { headers: ['Link: <@/a.css>; rel=preload; as=style'] },
  'shadow-root': {
    html: '<p><template shadowrootmode="closed"><img src="@/a.png"></template></p>',
  },
  template: {
    html: '<template><img src="@/a.png"></template>',
    script: 'box.append(element.content.cloneNode(true)); return loaded(box.lastChild)',
  },
  'inline-script': { html: '<script>self.hasRun = true</script>', script: 'return self.hasRun' },
  'read-img': { html: '<img src="@/a.png">', script: 'return box.innerHTML' },
  'read-stylesheet': {
    html: '<link rel="stylesheet" href="@/a.css">',
    script: 'return box.innerHTML',
  },
  ...derive(
    'read-link-',
    {
      attribute: `element.getAttribute('href')`,
      html: 'box.innerHTML',
      selector: `element.matches('[href^="http"]')`,
      origin: 'element.origin === location.origin',
    },
    (value) => ({ html: '<a href="@/unused.html">a</a>', script: `return ${value}` }),
  ),
  'read-location': { script: 'return location.href' },
  ...derive(
    'css-',
    {
      background: 'p { background: url(@/a.png), URL( "@/b.png" ) }',
      'image-set': 'p { background: image-set("@/a.png" 1x) }',
      'border-image': 'p { border: solid; border-image: url(@/a.png) 1 }',
      'list-style': 'p { display: list-item; list-style: url(@/a.png) }',
      content: 'p::before { content: url(@/a.png) }',
      cursor: 'p { cursor: url(@/a.png), auto }',
      mask: 'p { mask-image: url(@/a.png) }',
      shape: 'p { float: left; shape-outside: url(@/a.png) }',
      filter: 'p { filter: url(@/a.svg#filter) }',
      'clip-path': 'p { clip-path: url(@/a.svg#clip) }',
      variable: 'p { --image: url(@/a.png); background: var(--image) }',
      font: 'p { font-family: a } @font-face { font-family: a; src: url(@/a.woff) }',
    },
    (css) => sheet(`#box ${css}`),
  ),
  'css-import': sheet('@import "@/a.css"; @import url(@/b.css);'),
  'css-relative': {
    ...loads('<link rel="stylesheet" href="@/sheet.css">text'),
    files: { 'sheet.css': '@import "a.css"; #box { background: url(~/a.png) }', 'a.css': '' },
  },
};

/** These share a page, since a module changes the address of a page in a bundle. */
export const modules: Probes = {
  'script-defer': loads('<script defer src="@/a.js"></script>'),
  module: {
    ...loads('<script type="module" src="@/main.mjs"></script>'),
    files: { 'main.mjs': `import '@/a.mjs'; import './b.mjs'`, 'b.mjs': '' },
  },
  'module-preload': loads('<link rel="modulepreload" href="@/a.mjs">'),
  'module-once': { script: `return await import('@/a.mjs') === await import('~/a.mjs')` },
  'module-json': {
    script: `return (await import('@/a.json', { with: { type: 'json' } })).default`,
  },
  'module-fetch': { script: `return text('@/a.txt', { method: 'POST', body: 'note' })` },
  'module-iframe': elements.iframe,
};

/** A page's own import map takes the place of backtab's. */
export const importMaps: Probes = {
  'import-map': {
    head: '<script type="importmap">{ "imports": { "mapped": "@/a.mjs" } }</script>',
    script: `return await import('mapped') === await import('~/a.mjs')`,
    violatesPolicy: true,
  },
};
