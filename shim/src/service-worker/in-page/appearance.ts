/** What scripts read about addresses, where the browser's answer would tell that the page is not on its server. */
import { ownHosts, type Place } from '../root-paths.ts';
import { outer } from './outer-targets.ts';

/** Passes the results of one of the browser's getters through a function. */
function changeGetter<T extends object>(
  owner: T,
  name: keyof T,
  change: (value: string, receiver: T) => string,
): void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  Object.defineProperty(owner, name, {
    get(this: T): string {
      return change(String(original?.get?.call(this)), this);
    },
  });
}

/** Makes the server's own address compare equal to `location`. htmx, jQuery and axios do less for another origin. */
export function shareOrigin({ siteUrl }: Place): void {
  const own = `http://${ownHosts(siteUrl)[0]}/`;
  for (const { prototype } of [URL, HTMLAnchorElement]) {
    // A subclass may build its own `href` from these parts.
    const href = Object.getOwnPropertyDescriptor(prototype, 'href');
    for (const name of ['origin', 'protocol', 'host', 'hostname', 'port'] as const)
      changeGetter(prototype, name, (value, url) =>
        String(href?.get?.call(url)).startsWith(own) ? location[name] : value,
      );
  }
}

/** Gives links their server's spelling again in serialized HTML, which editors save and Turbo compares. */
export function restoreMarkup({ siteUrl }: Place): void {
  const { pathname } = new URL(siteUrl);
  const own = `http://${ownHosts(siteUrl)[0]}/`;
  const restore = (html: string, element: Element): string => {
    // The content of these elements is text, in which `<` is not escaped.
    const isText = ['script', 'style'].includes(element.localName) && html === element.textContent;
    if (isText || !html.includes(pathname)) return html;
    // The gateway leaves these alone, so such a server writes node URLs itself.
    const sheets = `link[rel=stylesheet]:is([href^="${siteUrl}"], [href^="${pathname}"])`;
    if (document.querySelector(sheets) !== null) return html;
    return html.replace(/<[a-z][\w-]* (?:"[^"]*"|[^"<>])*>/g, (tag) =>
      tag.replace(/(?<= (?:(?:xlink:)?href|src|data|ping|(?:form)?action)=")[^"]*/g, (urls) =>
        urls.replace(/\S+/g, (url) => {
          if (url.startsWith(pathname)) return url.slice(pathname.length - 1);
          return url.startsWith(siteUrl) ? own + url.slice(siteUrl.length) : url;
        }),
      ),
    );
  };
  changeGetter(Element.prototype, 'innerHTML', restore);
  changeGetter(Element.prototype, 'outerHTML', restore);
}

/** Empties `document.referrer` if it names the page around the site. */
export function hideOuterReferrer(): void {
  const around = outer(window) === window ? frameElement?.ownerDocument.URL : undefined;
  if (document.referrer === around?.replace(/#.*/s, ''))
    Object.defineProperty(document, 'referrer', { configurable: true, value: '' });
}
