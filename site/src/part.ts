/** A part of the page's HTML, by a selector. */
export function part<T extends HTMLElement>(
  element: HTMLElement,
  selector: string,
  type: new () => T,
): T {
  const found = element.querySelector(selector);
  if (!(found instanceof type)) throw new Error(`the page's HTML lacks ${selector}`);
  return found;
}

/** The element of the page that has an id. */
export function byId(id: string): HTMLElement;
export function byId<T extends HTMLElement>(id: string, type: new () => T): T;
export function byId(id: string, type = HTMLElement): HTMLElement {
  return part(document.body, `#${id}`, type);
}

/** Creates a button that submits no form. */
export function createButton(text: string, onclick: () => void): HTMLButtonElement {
  const button = document.createElement('button');
  return Object.assign(button, { type: 'button', textContent: text, onclick });
}

/** Calls `update` once a second, until the element is taken off the page. */
export async function keepUpdated(element: Element, update: () => Promise<void>): Promise<void> {
  while (element.isConnected) {
    // A page in the background is not seen, and its timers are slow.
    if (!document.hidden) await update();
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}
