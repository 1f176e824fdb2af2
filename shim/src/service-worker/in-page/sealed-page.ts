/**
 * A copy of a page that needs no service worker, because it has the node's files as `data:` URLs. A document without
 * an origin cannot load `blob:` URLs. The page is not trusted and can read its copy, so its files are fetched without
 * cookies, only from its own site, and only if they are what an element could load. If it has scripts, it gets only
 * what CORS lets them read.
 */
import { linkBelowSite, type Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { Copies, CSS_URL, dataUrlOf, nodeUrlOf, pathOf, replaceEach } from './copies.ts';
import { guardOf, namesOwnAddress } from './guard.ts';
import {
  allows,
  policiesOf,
  policiesOfResponse,
  policyElement,
  type RequestKind,
} from './policies.ts';

/** The elements that load files, with their attributes. */
const files: readonly (readonly [selector: string, attribute: string, kind: RequestKind])[] = [
  ['img, input', 'src', 'img'],
  ['img, source', 'srcset', 'img'],
  ['image', 'href', 'img'],
  ['video', 'poster', 'img'],
  ['body, table, td, th', 'background', 'img'],
  ['audio, video, source, track', 'src', 'media'],
  ['script', 'src', 'script'],
  ['link[rel~=stylesheet i]', 'href', 'style'],
  ['iframe, embed', 'src', 'frame'],
  ['object', 'data', 'frame'],
];

/** The types that the page may get. Servers often know none for fonts. */
const PUBLIC_TYPE = /^(image|audio|video|font)\/|^text\/(css|vtt)|^\w+\/(x-)?(javascript|font)/;

/** What can run a script. A page without it gets a policy that forbids scripts, in case this misses one. */
const ACTIVE = /<(script|i?frame|object|embed)|\bon[a-z]+\s*=|javascript:/i;

/** The browser's own property, which leaves node URLs as they are. */
const outerHtml = Object.getOwnPropertyDescriptor(Element.prototype, 'outerHTML');

const parse = (html: string): Document => new DOMParser().parseFromString(html, 'text/html');

/** One page of a sandboxed frame. */
export class SealedPage {
  /** The policies of its response, once it is sealed. */
  policies: readonly string[] = [];
  readonly #place: Place;
  #url: string;
  #text: string | undefined;

  constructor(place: Place, url: string) {
    this.#place = place;
    this.#url = url;
  }

  /** The page of a `srcdoc`, unless that names nothing of the node. */
  static ofText(place: Place, html: string, base: string): SealedPage | undefined {
    const attributes = /\s(?:src|srcset|href|poster|background)\s*=\s*["']?([^\s"'>]*)/gi;
    const names = [...html.matchAll(attributes), ...html.matchAll(CSS_URL)];
    const hasFiles = names.some((match) => nodeUrlOf(place, match.findLast(Boolean), base));
    if (!hasFiles && !namesOwnAddress(place, html)) return undefined;
    const page = new SealedPage(place, base);
    page.#text = html;
    return page;
  }

  /** Resolves to the copy's HTML. @param inherited - the policies that `srcdoc` gets from the page around it */
  async seal(inherited: readonly string[], allowsScripts: boolean): Promise<string> {
    const place = this.#place;
    const text = this.#text ?? (await this.#fetch());
    const page = parse(text);
    const runsScripts = allowsScripts && ACTIVE.test(text);
    const written = page.querySelector('base[href]')?.getAttribute('href') ?? '';
    const base = URL.parse(written, this.#url)?.href ?? this.#url;
    const own = [...this.policies, ...policiesOf('', page), ...(this.#text ? inherited : [])];
    const all = [...own, ...inherited];
    const inlinesSheets = !allows(all, 'style', 'data:') && allows(all, 'style', "'unsafe-inline'");
    const copies = new Copies(place, dataUrlOf, async (url, kind) => {
      if (!allows(own, kind, "'self'") || (kind === 'script' && !runsScripts)) return undefined;
      if (kind === 'frame' || !url.startsWith(place.siteUrl))
        throw this.#refuse(url, 'it gets only images, styles, scripts and media of its own site');
      if (!allows(all, kind, 'data:') && !(kind === 'style' && inlinesSheets))
        throw this.#refuse(url, `add data: to the Content-Security-Policy's ${kind}-src`);
      const response = await fetch(url, { credentials: 'omit', referrer: '' });
      const blob = await response.blob();
      const readers = response.headers.get('access-control-allow-origin');
      if (runsScripts && readers !== '*' && readers !== 'null')
        throw this.#refuse(
          url,
          'its scripts could read the copy. If they may, send Access-Control-Allow-Origin: *',
        );
      const isPublic =
        PUBLIC_TYPE.test(blob.type) || /^(wOF|OTTO|\0.\0\0)/.test(await blob.slice(0, 4).text());
      if (response.ok && isPublic) return blob;
      throw this.#refuse(url, `without cookies, the answer is ${response.status} ${blob.type}`);
    });

    const work: Promise<unknown>[] = [];
    const change = (
      selector: string,
      name: string,
      to: (value: string, element: Element) => Promise<string> | string,
    ): void => {
      for (const element of page.querySelectorAll(`:is(${selector})[${name}]`)) {
        const changed = Promise.resolve(to(element.getAttribute(name) ?? '', element));
        work.push(changed.then((value) => element.setAttribute(name, value)));
      }
    };
    for (const style of page.querySelectorAll('style'))
      work.push(copies.inCss(style.textContent, base).then((css) => (style.textContent = css)));
    change('*', 'style', (css) => copies.inCss(css, base));
    const toLink = (link: string): string =>
      linkBelowSite(place, URL.parse(link, base)?.href ?? link);
    change('a, area', 'href', (link) =>
      link.startsWith('#') ? `about:srcdoc${link}` : toLink(link),
    );
    for (const name of ['action', 'formaction']) change('*', name, toLink);
    for (const [selector, name, kind] of files) {
      change(selector, name, (value, element) =>
        replaceEach(
          value,
          name === 'srcset' ? /(?<=(?:^|,)\s*)[^\s,]\S*(?<!,)/g : /.+/gs,
          async ([one]) => {
            const url = nodeUrlOf(place, one, base);
            if (url === undefined) return one;
            if (kind !== 'style') return copies.ofFile(url, kind);
            // The copy's text has other URLs.
            element.removeAttribute('integrity');
            if (!inlinesSheets) return copies.ofSheet(url);
            const textContent = (await copies.cssOf(url))?.replaceAll('</', '<\\/');
            const media = element.getAttribute('media') ?? '';
            element.replaceWith(Object.assign(page.createElement('style'), { media, textContent }));
            return '';
          },
        ),
      );
    }
    await Promise.all(work);
    if (runsScripts)
      this.#refuse('what its scripts request', 'send it with postMessage, if they need any');
    const guard = guardOf(place, text) + (runsScripts ? '' : "; script-src 'none'");
    page.head.prepend(...[guard, ...this.policies].map(policyElement));
    return `<!doctype html>${String(outerHtml?.get?.call(page.documentElement))}`;
  }

  /** Says why the page does not get a file. */
  #refuse(url: string, why: string): Error {
    const name = pathOf(this.#place, url);
    warn(
      this.#place.siteUrl,
      `A frame whose sandbox lacks allow-same-origin cannot load ${name}: ${why}.`,
    );
    return new Error(why);
  }

  /** The response as HTML. */
  async #fetch(): Promise<string> {
    const response = await fetch(this.#url, { headers: { accept: 'text/html,*/*;q=0.8' } });
    const { headers, url, type: origin } = response;
    if (origin === 'cors') throw new Error('it redirects to another site');
    this.#url = url;
    this.policies = policiesOfResponse(response);
    const type = headers.get('content-type')?.toLowerCase() ?? 'text/html';
    const blob = await response.blob();
    if (
      /^attachment/i.test(headers.get('content-disposition') ?? '') ||
      !/^(text|image)\/|json|xml/.test(type)
    )
      throw new Error('it is a download');
    if (type.startsWith('image/'))
      return `<body marginwidth=0 marginheight=0><img src="${await dataUrlOf(blob)}">`;
    const text = decode(await blob.bytes(), type);
    return /^(text\/html|application\/xhtml)/.test(type)
      ? text
      : `<pre>\n${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}`;
  }
}

/** Takes the encoding from a byte order mark, the type or a `<meta>` element, in that order. */
function decode(bytes: Uint8Array, type: string): string {
  const start = new TextDecoder('latin1').decode(bytes.subarray(0, 1024));
  const marked = { 'ï»': 'utf-8', ÿþ: 'utf-16le', þÿ: 'utf-16be' }[start.slice(0, 2)];
  const named = /<meta[^>]*charset\s*=\s*["']?([\w-]+)/i.exec(`<meta ${type}>${start}`)?.[1];
  try {
    return new TextDecoder(marked ?? named).decode(bytes);
  } catch {
    // The name is unknown.
    return new TextDecoder().decode(bytes);
  }
}
