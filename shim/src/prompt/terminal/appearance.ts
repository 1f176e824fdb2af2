/** The styles and colors of a terminal, which need no style sheet in the page. */
import type { ITheme } from '@xterm/xterm';
// @ts-expect-error TypeScript has no type for a file that is imported as text.
import xtermStyles from '@xterm/xterm/css/xterm.css' with { type: 'text' };

const STYLES = `
.line-terminal {
  position: relative;
  /* It keeps the layers of xterm.js below the page's own. */
  isolation: isolate;
  /* These two report a change of the inherited color, and its lightness. */
  transition: color 1ms;
  outline-color: oklch(from currentColor l 0 0);
}
/* The size of the terminal follows its place in the page, never the other way round. */
.line-terminal > .xterm { position: absolute; inset: 0; margin: 0; }
/* By default it has a native scroll bar beside the one that xterm.js draws. */
.line-terminal .xterm .xterm-viewport { overflow: hidden; }
.line-terminal :is(.xterm-viewport, .xterm-scrollable-element) { background: none !important; }
`;

const light: ITheme = {
  background: '#ffffff',
  foreground: '#1c2128',
  cursor: '#1c2128',
  cursorAccent: '#ffffff',
  selectionBackground: '#b6d7ff',
};
const dark: ITheme = {
  background: '#12161c',
  foreground: '#dde3ea',
  cursor: '#dde3ea',
  cursorAccent: '#12161c',
  selectionBackground: '#2c4f7c',
};

/** Sites switch to dark mode in many ways, and all of them make the text light. */
export function themeOf(element: HTMLElement): ITheme {
  const [lightness] = /[\d.]+/.exec(getComputedStyle(element).outlineColor) ?? [];
  return Number(lightness) > 0.6 ? dark : light;
}

/** Styles the terminal that is about to open in an element, until `signal` aborts. */
export function addStyles(element: HTMLElement, signal: AbortSignal): void {
  const tree = element.getRootNode();
  const root = tree instanceof ShadowRoot ? tree : document;
  const [own, copied] = [new CSSStyleSheet(), new CSSStyleSheet()];
  own.replaceSync(String(xtermStyles) + STYLES);
  root.adoptedStyleSheets.push(own, copied);
  element.classList.add('line-terminal');
  // A Content-Security-Policy may block the <style> elements of xterm.js, but not a constructed sheet.
  const changes = new MutationObserver((records) => {
    // Firefox changes the text node in place.
    const changed = records.flatMap(({ target }) => [target, target.parentNode]);
    if (!changed.some((node) => node instanceof HTMLStyleElement)) return;
    const blocked = [...element.querySelectorAll('style')].filter(({ sheet }) => sheet === null);
    copied.replaceSync(blocked.map(({ textContent }) => textContent).join('\n'));
    if (blocked.length === 0) changes.disconnect();
  });
  changes.observe(element, { childList: true, characterData: true, subtree: true });
  signal.addEventListener('abort', () => {
    changes.disconnect();
    root.adoptedStyleSheets = root.adoptedStyleSheets.filter((it) => it !== own && it !== copied);
  });
}
