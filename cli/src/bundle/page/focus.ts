/** Sends the keyboard to the site, as if that had the tab to itself. */
import { watchChanges } from './changes.ts';
import { find } from './view.ts';

const element = find('iframe', HTMLIFrameElement);

/** Focuses the site, unless the visitor is in the editor, or in a page that embeds this one. */
export function focusSite(): void {
  if (document.activeElement?.closest('#files') || (window !== top && !document.hasFocus())) return;
  // Firefox ignores a frame that has no layout yet.
  element.getBoundingClientRect();
  element.contentWindow?.focus();
}

/** Browsers obey `autofocus` only once for a tab's page, and not when that has focused a frame. */
export function autofocus(page: Document): void {
  const attempt = (): void => {
    if (document.activeElement !== element || page.querySelector(':target')) return;
    for (const field of page.querySelectorAll<HTMLElement>('[autofocus]'))
      if (page.activeElement === page.body) field.focus();
    if (page.activeElement !== page.body) additions.disconnect();
  };
  const additions = watchChanges(page, () => {
    cancelAnimationFrame(pending);
    pending = requestAnimationFrame(attempt);
  });
  let pending = requestAnimationFrame(attempt);
  page.addEventListener('focusin', () => additions.disconnect());
  page.addEventListener('readystatechange', attempt, { once: true });
}

// Like the browser's own buttons, these do not take the focus from the site.
addEventListener('mousedown', (event) => {
  const { target } = event;
  if (
    document.activeElement === element &&
    target instanceof Element &&
    target.matches('button:not(#edit, #files *)')
  )
    event.preventDefault();
});
