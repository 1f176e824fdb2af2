/** Navigations of the page, of its frames and of new tabs. */
import { derive, type Probe, type Probes } from './probe.ts';

const link = (attributes = ''): string => `<a id="go" href="@/a.html?a=1" ${attributes}>a</a>`;
const form = (attributes: string, button = ''): string =>
  `<form ${attributes}><input name="a" value="b c"><button id="go" ${button}>a</button></form>`;
const post = 'method="post" action="@/a.html"';
const click = `box.querySelector('#go').dispatchEvent(
  new MouseEvent('click', { bubbles: true, cancelable: true }))`;
const noScripts = [`Content-Security-Policy: script-src 'none'`];

const clicked: Probes = {
  link: { html: link() },
  'link-top': { html: link('target="_top"') },
  'link-no-scripts': { html: link(), headers: noScripts },
  'link-inserted': { script: `box.innerHTML = '${link()}'` },
  'form-redirect': {
    html: form('method="post" action="@/save.html"'),
    files: { 'save.html': ['303 See Other', 'Location: @/a.html', ''] },
  },
  'form-no-scripts': { html: form(post), headers: noScripts },
};

const automatic: Probes = {
  'form-inserted': { script: `box.innerHTML = '${form(post)}'; box.firstChild.submit()` },
  location: { script: `location.href = '@/a.html'` },
  'location-origin': { script: `location.replace(location.origin + '~/a.html')` },
  'push-state': { script: `history.pushState(null, '', '@/a.html'); location.reload()` },
  unregister: {
    script: `for (const each of await navigator.serviceWorker.getRegistrations()) await each.unregister();
      location.assign('~/a.html')`,
  },
};

/** Each of these needs a page of its own. */
export const navigations: Probes = {
  ...derive('', clicked, (probe) => ({ ...probe, action: 'click', leaves: true })),
  ...derive('', automatic, (probe) => ({ ...probe, leaves: true })),
  'link-new-tab': { html: link(), action: 'open in a new tab' },
};

/** A page in a frame, which goes on to `a.html`. */
const framed = (page: string | readonly string[], code?: string): Probe => ({
  html: '<iframe src="~/frame.html"></iframe>',
  files: { 'frame.html': page, ...(code && { 'frame.js': `onload = () => { ${code} }` }) },
  script: 'return title(element)',
});
const frameScript = '<script src="~/frame.js"></script>';

/** A link or form whose target is a frame. */
const targeted = (html: string): Probe => ({
  html: `<iframe name="#box"></iframe>${html}`,
  script: `${click}; return title(element)`,
});
const target = 'target="#box"';

export const frameNavigations: Probes = {
  area: targeted(`<map><area id="go" href="@/a.html" ${target}></map>`),
  'svg-link': targeted(`<svg><a id="go" xlink:href="@/a.html" ${target}></a></svg>`),
  ping: { ...targeted(link(`${target} ping="@/a.txt"`)), only: 'chromium' },
  'form-get': targeted(form(`action="@/a.html" ${target}`)),
  'form-action': targeted(
    form(`method="post" enctype="multipart/form-data" ${target}`, 'formaction="@/a.html"'),
  ),
  'refresh-meta': framed('<meta http-equiv="refresh" content="0; url=@/a.html">'),
  'refresh-header': framed(['200 OK', 'Refresh: 0; url=@/a.html', 'text']),
  'navigation-api': framed(frameScript, `navigation.navigate('@/a.html')`),
  base: framed(
    `<base href="@/">${frameScript}<img src="~/a.png"><a href="a.html">a</a><!-- ~/a.html -->`,
    'document.links[0].click()',
  ),
  'frame-location': {
    html: '<iframe></iframe>',
    script: `element.contentWindow.location = '@/a.html';
      await event(element, 'load');
      return element.contentDocument?.title`,
  },
};

export const tabs: Probes = {
  'link-blank': { html: link('target="_blank"'), script: click },
  'window-open': { script: `const tab = open('@/a.html'); return until(() => tab.document.title)` },
  'document-open': {
    html: '<iframe name="#box"></iframe>',
    script: `document.open('@/a.html', '#box', ''); return title(element)`,
  },
  download: { html: '<a id="go" download href="@/a.txt">a</a>', script: click },
};

const content = '<link rel=stylesheet href=@/a.css><img src=@/a.png><script src=@/a.js></script>';
const showsContent = `return until(() => {
  const image = element.contentDocument.images[0];
  return image?.offsetWidth === 9 && getComputedStyle(image).color === 'rgb(1, 2, 3)';
})`;
const filled = (html: string, code = ''): Probe => ({
  html,
  script: `${code}; ${showsContent}`,
  files: { 'a.css': 'img { color: rgb(1, 2, 3) }' },
});
const embedded = (name: string, body: string): Probe => ({
  html: `<iframe src="~/${name}"></iframe>`,
  files: { [name]: body },
});

export const frames: Probes = {
  'frame-srcdoc': filled(`<iframe srcdoc="${content}"></iframe>`),
  'frame-written': filled(
    '<iframe src=""></iframe>',
    `const page = element.contentDocument; page.write('${content}'); page.close()`,
  ),
  'frame-blob': {
    ...filled(
      '<iframe></iframe>',
      `element.src = blob('<base href=' + origin + '>${content}', 'text/html')`,
    ),
    violatesPolicy: true,
  },
  'frame-fetch': {
    html: '<iframe></iframe>',
    script: `return (await element.contentWindow.fetch('@/a.txt', { method: 'POST' })).text()`,
  },
  'frame-sandbox': { html: '<iframe sandbox src="@/a.html"></iframe>' },
  'frame-sandbox-script': {
    html: '<iframe sandbox="allow-scripts" src="~/frame.html"></iframe>',
    files: {
      'frame.html': `<script>fetch('@/a.txt', { method: 'POST', mode: 'no-cors' })</script>`,
    },
    violatesPolicy: true,
  },
  'frame-no-scripts': {
    html: '<iframe src="~/frame.html"></iframe>',
    files: {
      'frame.html': [
        '200 OK',
        ...noScripts,
        '<img srcset="@/a.png"><iframe src="@/a.html"></iframe>',
      ],
    },
  },
  frameset: embedded('frame.html', '<frameset><frame src="@/a.html"></frameset>'),
  'svg-document': embedded(
    'frame.svg',
    '<?xml-stylesheet href="@/a.css"?><svg xmlns="http://www.w3.org/2000/svg"><image href="@/a.png"/></svg>',
  ),
  xhtml: embedded(
    'frame.xhtml',
    '<html xmlns="http://www.w3.org/1999/xhtml"><img src="@/a.png"/><iframe src="@/a.html"/></html>',
  ),
  'policy-report': {
    html: '<iframe src="~/frame.html"></iframe>',
    files: {
      'frame.html': [
        '200 OK',
        `Content-Security-Policy: img-src 'none'; report-uri @/a.txt`,
        '<img src="~/unused.png">',
      ],
    },
  },
};
