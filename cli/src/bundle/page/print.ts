/**
 * Browsers print a frame as one box, which they clip or cut through its lines. So the keyboard prints the site's
 * own window, and for the browser's menu this page shows a copy of the site's page while it is printed.
 */
import { copyAttributes, PaperCopy } from './paper-copy.ts';
import { find } from './view.ts';

const element = find('iframe', HTMLIFrameElement);
const ownStyle = find('style', HTMLStyleElement);
const { body: ownBody, documentElement: root } = document;
const ownRoot = document.importNode(root);

/** The first layer's important rules outweigh all of the site's. */
const SWITCH = `@layer {
  @media print { :root > body:last-of-type { display: none !important } }
  @media screen { :root > body:first-of-type { position: fixed !important; scale: 0 !important } }
}`;

let removeCopy: (() => void) | undefined;

/** Makes Ctrl+P in a window print the site, unless the application takes that key. */
export function printByKey(listener: Window): void {
  const print = (event: KeyboardEvent): void => {
    const isCommand = /Mac/.test(navigator.userAgent) ? event.metaKey : event.ctrlKey;
    if (event.key !== 'p' || !isCommand || event.altKey || event.shiftKey) return;
    const page = shownPage();
    if (event.defaultPrevented || !page) return;
    event.preventDefault();
    page.defaultView?.print();
  };
  listener.addEventListener(
    'keydown',
    () => {
      // The application's own listeners decide first.
      listener.removeEventListener('keydown', print);
      listener.addEventListener('keydown', print);
    },
    true,
  );
}

/** The site's page, unless the bundle is only a part of the tab's. */
function shownPage(): Document | null {
  return window === top && !element.closest('[hidden]') ? element.contentDocument : null;
}

function showCopy(): void {
  removeCopy?.();
  const page = shownPage();
  if (page?.querySelector(':root > body') == null || page.contentType === 'application/pdf') return;
  const copy = new PaperCopy();
  const added = [
    Object.assign(document.createElement('style'), { textContent: SWITCH }),
    ...copy.stylesOf(page),
    ...copy.of(page.body),
  ];
  ownStyle.media = 'screen';
  copyAttributes(page.documentElement, root);
  ownBody.before(...added);
  for (const font of copy.fonts) document.fonts.add(font);
  // Firefox prints the text of a field only if that has had a layout.
  root.getBoundingClientRect();
  removeCopy = () => {
    removeCopy = undefined;
    for (const node of added) node.remove();
    for (const font of copy.fonts) document.fonts.delete(font);
    copyAttributes(ownRoot, root);
    ownStyle.media = '';
  };
}

printByKey(window);
// The frame gets the event next, and the application's listeners may change its page.
addEventListener('beforeprint', () =>
  shownPage()?.defaultView?.addEventListener('beforeprint', showCopy, { once: true }),
);
addEventListener('afterprint', () => removeCopy?.());
