/**
 * Browsers ask the real network for the files of objects and of frames without an origin. The gateway keeps those in
 * a page from loading, and the page's script then fetches for them.
 */
import { directiveOf, sourcesOf } from './in-page/policies.ts';

/** Goes before the name of the attribute with the URL of an `<object>` or an `<embed>`, and before `srcdoc`. */
export const HELD_PREFIX = 'data-backtab-';

/** The `srcdoc` of such a frame, which takes precedence over its `src`. */
export const HELD_PAGE = '<!--backtab-->';

/** For each element, the attribute with its URL, and the text before that which holds it. */
export const holds = new Map<string, readonly [attribute: string, text: string]>([
  ['object', ['data', HELD_PREFIX]],
  ['embed', ['src', HELD_PREFIX]],
  ['iframe', ['src', `srcdoc="${HELD_PAGE.replace('<', '&lt;')}" `]],
]);

/** Whether the attribute or directive `sandbox` leaves a page its origin. */
export function keepsOrigin(sandbox: string): boolean {
  return /(^|\s)allow-same-origin(\s|$)/i.test(sandbox);
}

/** Whether a page with this Content-Security-Policy header has no origin, and so no service worker. */
export function losesOrigin(header: string): boolean {
  return header
    .split(',')
    .some((policy) => directiveOf(policy, 'sandbox')?.some(keepsOrigin) === false);
}

/** Whether that header forbids all scripts, including backtab's. */
export function forbidsScripts(header: string): boolean {
  return header
    .split(',')
    .some(
      (policy) =>
        directiveOf(policy, 'sandbox')?.includes('allow-scripts') === false ||
        sourcesOf(policy, 'script')?.every((source) => source === "'none'"),
    );
}
