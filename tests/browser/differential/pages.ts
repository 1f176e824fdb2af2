/** Puts the probes on pages, and makes the server's responses. */
import { extname } from 'node:path';
import { libraries } from './probes/libraries.ts';
import { elements, fetchedElements, importMaps, modules, otherMarkup } from './probes/markup.ts';
import { frameNavigations, frames, navigations, tabs } from './probes/navigations.ts';
import { helpers, type Probe, type Probes } from './probes/probe.ts';
import { scripts, workers } from './probes/scripts.ts';

/** A probe with one form of address. Its name, such as `img/absolute`, is also its directory. */
export interface Case extends Probe {
  readonly name: string;
}

export interface ProbePage {
  readonly path: string;
  readonly cases: readonly Case[];
}

const groups: Record<string, Probes> = {
  elements,
  fetchedElements,
  otherMarkup,
  modules,
  importMaps,
  scripts,
  workers,
  frames,
  frameNavigations,
  tabs,
  ...Object.fromEntries(
    Object.entries({ ...libraries, ...navigations }).map(([name, probe]) => [
      name,
      { [name]: probe },
    ]),
  ),
};

export function pagesWith(isWanted: (probe: Case) => boolean): ProbePage[] {
  return Object.entries(groups)
    .flatMap(([group, probes]) =>
      ['path', 'absolute'].map((form) => ({
        path: `/${group}/${form}/`,
        cases: Object.entries(probes)
          .filter(([, probe]) => form === 'path' || JSON.stringify(probe).includes('@/'))
          .map(([name, probe]) => ({ ...probe, name: `${name}/${form}` }))
          .filter(isWanted),
      })),
    )
    .filter(({ cases }) => cases.length > 0);
}

/** The files that an ordinary server is asked for. */
export function requestedFiles(probe: Probe): string[] {
  const names = [...new Set(JSON.stringify(probe).match(/(?<=[@~]\/)(?!unused)\w+\.\w+/g))];
  return names.includes('a.html') ? [...names, 'shown.png'] : names;
}

/** A red image of 9 by 7 pixels. */
const png =
  'iVBORw0KGgoAAAANSUhEUgAAAAkAAAAHCAIAAABV+fA3AAAAEUlEQVR42mP4z8CACzEMETkARs8+wuMptMQAAAAASUVORK5CYII=';
/** The header of 800 samples at 8 kHz. */
const wav = 'UklGRkQDAABXQVZFZm10IBAAAAABAAEAQB8AAEAfAAABAAgAZGF0YSADAAA=';

/** The type and the default content of each extension. */
const kinds: Record<string, readonly [string, string | Buffer]> = {
  '.css': ['text/css', '#box { color: rgb(1, 2, 3) }'],
  '.events': ['text/event-stream', 'data: news\n\n'],
  // The image proves that the page is shown, also where no script can look at it.
  '.html': [
    'text/html; charset=utf-8',
    '<!doctype html><title>Arrived</title><img src="~/shown.png">',
  ],
  '.js': ['text/javascript; charset=utf-8', ';'],
  '.json': ['application/json', '7'],
  '.mjs': ['text/javascript', 'export default 7'],
  '.png': ['image/png', Buffer.from(png, 'base64')],
  '.svg': [
    'image/svg+xml',
    `<svg xmlns="http://www.w3.org/2000/svg"><filter id="filter"/><linearGradient id="paint"/>
      <clipPath id="clip"/><rect id="shape" width="9" height="7"/></svg>`,
  ],
  '.vtt': ['text/vtt', 'WEBVTT\n'],
  '.wav': ['audio/wav', Buffer.concat([Buffer.from(wav, 'base64'), Buffer.alloc(800, 128)])],
  '.xhtml': ['application/xhtml+xml', ''],
};
const kindOf = (path: string): readonly [string, string | Buffer] =>
  kinds[extname(path) || '.html'] ?? ['text/plain', 'answer'];

/** A body, or a status, headers and a body. */
type Content = string | Buffer | readonly string[];

function filesOf({ path, cases }: ProbePage, origin: string): [string, Content][] {
  const expand = ({ name }: Case, text = ''): string =>
    text
      .replaceAll('@/', name.endsWith('/absolute') ? `${origin}~/` : '~/')
      .replaceAll('~/', `/${name}/`)
      .replaceAll('#box', `#${name.replace('/', '-')}`);
  const all = (part: (probe: Case) => string | undefined): string =>
    cases.map((probe) => expand(probe, part(probe))).join('');
  const page = `<!doctype html><html data-page="${path}"><head><title>Probes</title>
    <link rel="stylesheet" href="/page.css"><script src="${path}page.js"></script>
    ${all(({ head }) => head)}</head>
    <body>${all(({ name, html = '' }) => `<section id="${name.replace('/', '-')}">${html}</section>`)}`;
  const code = `{ ${helpers}
    self.shown = {};
    const run = async (name, selector, script) => {
      await event(document, 'DOMContentLoaded');
      const box = document.querySelector(selector);
      shown[name] = await script(box, box.firstChild).then((value) => JSON.stringify(value ?? null), String);
    };
    ${all(({ name, script = '' }) => `run('${name}', '#box', async (box, element) => { ${script} });\n`)} }`;
  const headers = cases.flatMap((probe) => probe.headers?.map((line) => expand(probe, line)) ?? []);
  const files: [string, Content][] = [
    [path, ['200 OK', ...headers, page]],
    [`${path}page.js`, code],
  ];
  for (const probe of cases) {
    for (const name of new Set([...requestedFiles(probe), ...Object.keys(probe.files ?? {})])) {
      const content = probe.files?.[name] ?? kindOf(name)[1];
      const lines = typeof content === 'string' ? ['200 OK', content] : content;
      files.push([
        `/${probe.name}/${name}`,
        Buffer.isBuffer(lines) ? lines : lines.map((line) => expand(probe, line)),
      ]);
    }
  }
  return files;
}

/** The input of recording-server.c, for an application that believes that it has this origin. */
export function responsesOf(
  pages: readonly ProbePage[],
  origin: string,
  hasPolicy: boolean,
  otherFiles: readonly [string, Content][],
): Buffer {
  const files: [string, Content][] = [
    ['default', ['404 Not Found', 'missing']],
    ['/', ['200 OK', 'Set-Cookie: session=1; SameSite=Lax', '<!doctype html><html data-page="/">']],
    // Browsers load some things only when they are in view.
    ['/page.css', 'section { float: left; width: 60px; height: 40px; overflow: hidden }'],
    ...pages.flatMap((page) => filesOf(page, origin)),
    ...otherFiles,
  ];
  return Buffer.concat(
    files.flatMap(([path, content]) => {
      const isBody = typeof content === 'string' || Buffer.isBuffer(content);
      const body = Buffer.from(isBody ? content : (content.at(-1) ?? ''));
      const head = [
        `HTTP/1.1 ${isBody ? '200 OK' : content.slice(0, -1).join('\r\n')}`,
        `Content-Type: ${kindOf(path)[0]}`,
        `Content-Length: ${body.length}`,
        ...(hasPolicy ? [`Content-Security-Policy: default-src 'self'`] : []),
        'X-Answer: yes\r\n\r\n',
      ].join('\r\n');
      return [Buffer.from(`${path} ${head.length + body.length}\n${head}`), body];
    }),
  );
}
