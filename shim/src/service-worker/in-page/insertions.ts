/**
 * Some elements load without the service worker as soon as a script inserts them, which is before an observer
 * hears of it. These hooks move their addresses first.
 */
import { BROWSER_RELATION, sameOriginTags } from '../link-kinds.ts';
import { belowSite, inOrigin, linkBelowSite, type Place } from '../root-paths.ts';
import { intercept, interceptSetter, translated } from './intercept.ts';

const tags = ['frame', 'iframe', 'link', ...sameOriginTags];
const selector = tags.join();
const attributes = ['data', 'href', 'src', 'xlink:href'];

const anyTag = new RegExp(`<(${tags.join('|')})\\s`, 'i');

/** A comment, an element that contains text, or a start tag with its name in the second group. */
const TOKEN =
  /<!--.*?(?:-->|$)|<(script|style|textarea|title|xmp)[\s>].*?(?:<\/\1|$)|<([a-z][^\s/>]*)(?:=\s*"[^"]*"|=\s*'[^']*'|[^>])*>?/gis;
const ATTRIBUTE = /(([^\s=]+)\s*=\s*)("[^"]*"|'[^']*'|[^\s>]*)/g;

/** Moves frames and the like to the node, in the elements and the HTML that scripts add to the document. */
export function moveBeforeInsertion(place: Place): void {
  const ownOnNode = (url: string): string =>
    inOrigin(place, url) === url ? url : belowSite(place, url);
  /** Replaces only the root of a URL, so that `restoreMarkup` can give an editor its text back. */
  const moved = (tag: string, relation: string, url: string): string => {
    const [root] = /^(?:(?:https?:)?\/\/[^/?#]+\/?|\/)/i.exec(url) ?? [];
    if (root === undefined || (tag === 'link' && !BROWSER_RELATION.test(relation))) return url;
    const spelling = (one: string): string =>
      tag.endsWith('frame') ? linkBelowSite(place, one) : ownOnNode(one);
    const result = translated(url, spelling);
    const onNode = place.siteUrl + url.slice(root.length);
    if (result === url || URL.parse(onNode)?.href !== result) return result;
    return root === '/' ? onNode.slice(location.origin.length) : onNode;
  };

  // Media load outside the document too.
  const moveSource = (args: unknown[], tag: string): void => {
    if (args.length > 0 && tags.includes(tag)) args.push(translated(args.pop(), ownOnNode));
  };
  intercept(window, 'Audio', (args) => moveSource(args, 'audio'));
  for (const { prototype } of [HTMLMediaElement, HTMLSourceElement, HTMLTrackElement]) {
    interceptSetter(prototype, 'src', (args, { localName }) => moveSource(args, localName));
    intercept(prototype, 'setAttribute', (args, { localName }) => {
      if (args[0] === 'src') moveSource(args, localName);
    });
  }

  const moveInNodes = (args: unknown[], receiver: object): void => {
    if (receiver instanceof Node && !receiver.isConnected) return;
    for (const node of args) {
      if (!(node instanceof Element || node instanceof DocumentFragment)) continue;
      if (node.isConnected && node.ownerDocument === document) continue;
      for (const one of [
        node,
        ...(node.firstElementChild ? node.querySelectorAll(selector) : []),
      ]) {
        if (!(one instanceof Element && tags.includes(one.localName))) continue;
        for (const attribute of one.attributes) {
          if (!attributes.includes(attribute.name)) continue;
          const url = moved(one.localName, one.getAttribute('rel') ?? '', attribute.value);
          if (url !== attribute.value) attribute.value = url;
        }
      }
    }
  };
  for (const name of ['appendChild', 'insertBefore', 'replaceChild'] as const)
    intercept(Node.prototype, name, moveInNodes);
  for (const { prototype } of [Element, DocumentFragment])
    for (const name of ['append', 'prepend', 'replaceChildren'] as const)
      intercept(prototype, name, moveInNodes);
  for (const { prototype } of [Element, CharacterData])
    for (const name of ['after', 'before', 'replaceWith'] as const)
      intercept(prototype, name, moveInNodes);
  intercept(Element.prototype, 'insertAdjacentElement', moveInNodes);
  intercept(Range.prototype, 'insertNode', moveInNodes);

  const moveInTag = (token: string, _text: unknown, tag = ''): string => {
    if (!tags.includes(tag.toLowerCase())) return token;
    const [relation = ''] = /\srel\s*=\s*("[^"]*"|'[^']*'|\S*)/i.exec(token) ?? [];
    return token.replace(ATTRIBUTE, (whole, start: string, name: string, value: string) =>
      attributes.includes(name.toLowerCase())
        ? start +
          value.replace(/(?<=^["']?)[^"'&?#]+/, (url) => moved(tag.toLowerCase(), relation, url))
        : whole,
    );
  };
  const moveInHtml = (args: unknown[], receiver: object): void => {
    // Editors parse their text in elements that load nothing.
    const isLive =
      receiver instanceof Node && receiver.getRootNode({ composed: true }) === document;
    if (!isLive || /^(script|style|template|textarea|title|xmp)$/i.test(receiver.nodeName)) return;
    for (const [index, html] of args.entries())
      if (typeof html === 'string' && anyTag.test(html))
        args[index] = html.replace(TOKEN, moveInTag);
  };
  for (const { prototype } of [Element, ShadowRoot]) {
    interceptSetter(prototype, 'innerHTML', moveInHtml);
    intercept(prototype, 'setHTMLUnsafe', moveInHtml);
  }
  interceptSetter(Element.prototype, 'outerHTML', moveInHtml);
  intercept(Element.prototype, 'insertAdjacentHTML', moveInHtml);
  for (const name of ['write', 'writeln'] as const) intercept(Document.prototype, name, moveInHtml);
}
