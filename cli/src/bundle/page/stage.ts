/** The large part of a bundle's page: the progress bar, and then the site in a frame with its address. */
import { focusSite } from './focus.ts';
import { SiteFrame } from './frame.ts';
import { find, showLogs } from './view.ts';

const element = find('iframe', HTMLIFrameElement);
const site = find('#site', HTMLElement);
const loading = find('#loading', HTMLElement);

let frame: SiteFrame | undefined;
let firstPath: string | undefined;
let hadFocus = false;

/** Names the page that the site starts with, if the tab's address names none. */
export function setFirstPath(path: string | undefined): void {
  firstPath = path;
}

/**
 * Shows the progress bar. A page of the site stays behind it, with what the visitor has entered.
 *
 * @param fraction - From 0 to 1, if it is known.
 */
export function showProgress(text: string, fraction?: number): void {
  // A form that was sent now would find no server.
  hadFocus ||= document.activeElement === element;
  element.inert = true;
  layOut(true, frame?.isOpen === true);
  describeProgress(text, fraction);
}

/** Shows the site at a URL, or without one only the logs. */
export function showSite(url: string | undefined): void {
  layOut(false, url !== undefined);
  if (url === undefined) return;
  element.inert = false;
  if (hadFocus) focusSite();
  hadFocus = false;
  frame ??= createFrame(url);
  if (frame.isOpen) return void site.dispatchEvent(new Event('siteload'));
  frame.open();
  // A server may listen long before it answers.
  loading.hidden = false;
  describeProgress('Loading the first page');
}

/** Removes the site's page. {@link showSite} then loads it again, or else the first page. */
export async function closeSite(keepsPath: boolean): Promise<void> {
  const closed = frame?.close();
  if (!keepsPath) history.replaceState(null, '', location.href.replace(/#.*/, ''));
  await closed;
}

/** Resolves when the frame next has a page of the site. */
export function siteLoaded(): Promise<void> {
  return new Promise((resolve) =>
    site.addEventListener('siteload', () => resolve(), { once: true }),
  );
}

/** Requests the current page again, with GET. */
export function reloadSite(): void {
  frame?.open();
}

function createFrame(url: string): SiteFrame {
  const created = new SiteFrame(url, firstPath);
  created.addEventListener('loadstart', () => {
    site.ariaBusy = 'true';
    focusSite();
  });
  created.addEventListener('load', () => {
    site.ariaBusy = 'false';
    if (element.inert) return;
    loading.hidden = true;
    site.dispatchEvent(new Event('siteload'));
  });
  return created;
}

function describeProgress(text: string, fraction?: number): void {
  find('#loading span', HTMLElement).textContent = text;
  const bar = find('progress', HTMLProgressElement);
  if (fraction === undefined) bar.removeAttribute('value');
  else bar.value = fraction;
}

function layOut(hasProgress: boolean, hasSite: boolean): void {
  loading.hidden = !hasProgress;
  site.hidden = !hasSite;
  find('#stage', HTMLElement).hidden = !hasProgress && !hasSite;
  find('#toggle', HTMLElement).hidden =
    find('#stage', HTMLElement).hidden || find('#nodes', HTMLElement).childElementCount === 0;
  if (!hasProgress && !hasSite) showLogs(true);
}

find('#home', HTMLElement).onclick = () => frame?.go();
find('#reload', HTMLElement).onclick = reloadSite;
find('#address', HTMLFormElement).onsubmit = (event) => {
  event.preventDefault();
  // The links that an application prints, as in its mail, start with its own address.
  const typed = find('#address input', HTMLInputElement).value.trim();
  frame?.go(typed.replace(/^(https?:\/\/[^/?#]*)?\/*/i, '/'));
};
