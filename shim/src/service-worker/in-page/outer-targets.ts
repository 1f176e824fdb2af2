/**
 * A site's pages may not navigate the frames around them, so a link with the target `_top` or `_parent` would
 * do nothing. For the site, its own outermost frame is the top.
 */
import { intercept } from './intercept.ts';

/** Marks the windows of nodes' pages. Their address may be a root path. */
const MARK = Symbol.for('backtab.node-page');

/** Makes such links, and the outermost frame's forms and `open`, navigate the frame that the site means, and never the page around the site. */
export function followOuterTargets(): void {
  Object.defineProperty(window, MARK, { value: true });
  if (window === parent) return;
  addEventListener('click', (event) => {
    const link = event.composedPath().find((one) => one instanceof HTMLAnchorElement);
    if (link === undefined || !['_top', '_parent'].includes(link.target) || link.href === '')
      return;
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey) return;
    let target = outer(window);
    while (link.target === '_top' && outer(target) !== target) target = outer(target);
    event.preventDefault();
    // A page may follow a link of its own.
    Object.assign(target.document.createElement('a'), { href: link.href, target: '_self' }).click();
  });
  if (outer(window) !== window) return;
  const keepInFrame = (form: EventTarget | null): void => {
    if (!(form instanceof HTMLFormElement)) return;
    const target = form.getAttribute('target') ?? '';
    if (!['_top', '_parent'].includes(target)) return;
    form.setAttribute('target', '_self');
    setTimeout(() => form.setAttribute('target', target));
  };
  addEventListener('submit', ({ target }) => keepInFrame(target));
  intercept(HTMLFormElement.prototype, 'submit', (_args, form) => keepInFrame(form));
  intercept(window, 'open', (args) => {
    if (args[1] === '_top' || args[1] === '_parent') args[1] = '_self';
  });
}

/** The parent if that is a node's page, and otherwise the window itself. */
export function outer(inner: Window): Window {
  return inner.frameElement !== null && MARK in inner.parent ? inner.parent : inner;
}
