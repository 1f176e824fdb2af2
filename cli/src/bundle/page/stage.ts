/** The large part of a bundle's page: the progress bar, and then the site in a frame with its address. */
import { find } from './view.ts';

const frame = find('iframe', HTMLIFrameElement);
const address = find('#address input', HTMLInputElement);

/** The node URL of the site. It ends in a slash. */
let site = '';

/** Shows the progress bar in place of the site. @param fraction - From 0 to 1, if it is known. */
export function showProgress(text: string, fraction?: number): void {
  show('#loading');
  find('#loading span', HTMLElement).textContent = text;
  const bar = find('progress', HTMLProgressElement);
  if (fraction === undefined) bar.removeAttribute('value');
  else bar.value = fraction;
}

/** Shows the site at a URL, or without one only the logs. */
export function showSite(url: string | undefined): void {
  show(url === undefined ? undefined : '#site');
  if (url === undefined) return;
  site = url;
  open('/');
  // A server may listen long before it answers.
  find('#loading', HTMLElement).hidden = false;
  find('#loading span', HTMLElement).textContent = 'Loading the first page';
  find('progress', HTMLProgressElement).removeAttribute('value');
}

/** Resolves when the frame has next loaded a page of the site. */
export function siteLoaded(): Promise<void> {
  return new Promise((resolve) =>
    frame.addEventListener('siteload', () => resolve(), { once: true }),
  );
}

/** Requests the current page again, with GET. */
export function reloadSite(): void {
  open((currentPath() ?? '/').replace(/#.*/, ''));
}

function open(path: string): void {
  frame.src = site + path.trim().replace(/^\/+/, '');
  address.value = path;
  find('#site', HTMLElement).ariaBusy = 'true';
}

/** The path that the server knows the frame's page by, unless a link has led to another site. */
function currentPath(): string | undefined {
  const url = frame.contentDocument?.URL;
  if (url?.startsWith(site) === true) return url.slice(site.length - 1);
  // A single-page app has that path as its address.
  return url?.startsWith(`${location.origin}/`) === true
    ? url.slice(location.origin.length)
    : undefined;
}

function show(shown: '#loading' | '#site' | undefined): void {
  if (!find('#site', HTMLElement).hidden && shown !== '#site') frame.src = 'about:blank';
  for (const each of ['#loading', '#site']) find(each, HTMLElement).hidden = each !== shown;
  find('#stage', HTMLElement).hidden = shown === undefined;
  find('#toggle', HTMLElement).hidden =
    shown !== '#site' || find('#nodes', HTMLElement).childElementCount === 0;
}

frame.addEventListener('load', () => {
  if (frame.contentDocument?.URL === 'about:blank' || find('#site', HTMLElement).hidden) return;
  find('#site', HTMLElement).ariaBusy = 'false';
  find('#loading', HTMLElement).hidden = true;
  frame.dispatchEvent(new Event('siteload'));
  const follow = (): void => void (address.value = currentPath() ?? '');
  follow();
  if (frame.contentDocument && 'navigation' in window)
    frame.contentWindow?.navigation.addEventListener('currententrychange', follow);
});
find('#home', HTMLElement).onclick = () => open('/');
find('#reload', HTMLElement).onclick = reloadSite;
find('#address', HTMLFormElement).onsubmit = (event) => {
  event.preventDefault();
  // The links that an application prints, as in its mail, start with its own address.
  open(address.value.replace(/^\s*https?:\/\/[^/?#]*\/?/i, '/'));
};
