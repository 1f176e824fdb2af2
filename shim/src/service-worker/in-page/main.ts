/**
 * The script that the gateway adds to each page that may run scripts. It keeps the page on its node
 * where the service worker cannot, and then removes its own element.
 */
import { PAGE_EVENT } from '../home-pages.ts';
import type { ScriptCookie } from '../script-cookies.ts';
import { manageAddress } from './address.ts';
import { hideOuterReferrer, restoreMarkup, shareOrigin } from './appearance.ts';
import { useNodeCookies } from './document-cookie.ts';
import { keepListeners } from './document-open.ts';
import { takeOverDownloads } from './downloads.ts';
import { keepElementsOnNode } from './elements.ts';
import { trackEventSources } from './event-source.ts';
import { moveBeforeInsertion } from './insertions.ts';
import { dropKeepalive } from './keepalive.ts';
import { keepLinksOnNode } from './links.ts';
import { followOuterTargets } from './outer-targets.ts';
import { hideRegistrations } from './registrations.ts';
import { routeRequests } from './requests.ts';
import { reportUploads } from './uploads.ts';
import { connectWebSockets } from './web-socket.ts';

const data = document.currentScript?.dataset ?? {};
const { scope, site: siteUrl, cookies = '[]', policies = '' } = data;
const nonce = document.currentScript?.nonce ?? '';
document.currentScript?.remove();
if (scope !== undefined && siteUrl !== undefined) {
  const stopKeeping = keepListeners();
  frameElement?.dispatchEvent(new Event(PAGE_EVENT));
  const prepareToLeave = manageAddress({ scope, siteUrl });
  keepLinksOnNode({ scope, siteUrl }, prepareToLeave);
  keepElementsOnNode({ scope, siteUrl }, decodeURIComponent(policies));
  takeOverDownloads({ scope, siteUrl });
  // cast: the gateway has written them.
  useNodeCookies({ scope, siteUrl }, JSON.parse(decodeURIComponent(cookies)) as ScriptCookie[]);
  trackEventSources();
  connectWebSockets({ scope, siteUrl }, nonce);
  dropKeepalive();
  routeRequests({ scope, siteUrl });
  moveBeforeInsertion({ scope, siteUrl });
  shareOrigin({ scope, siteUrl });
  restoreMarkup({ scope, siteUrl });
  hideOuterReferrer();
  followOuterTargets();
  reportUploads({ scope, siteUrl });
  hideRegistrations({ scope, siteUrl });
  stopKeeping();
}
