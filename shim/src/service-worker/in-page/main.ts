/**
 * The script that the gateway adds to each page that may run scripts. It keeps the page on its node
 * where the service worker cannot, and then removes its own element.
 */
import { manageAddress } from './address.ts';
import { keepElementsOnNode } from './elements.ts';
import { trackEventSources } from './event-source.ts';

const { scope, site: siteUrl } = document.currentScript?.dataset ?? {};
document.currentScript?.remove();
if (scope !== undefined && siteUrl !== undefined) {
  const prepareToLeave = manageAddress({ scope, siteUrl });
  keepElementsOnNode({ scope, siteUrl }, prepareToLeave);
  trackEventSources();
}
