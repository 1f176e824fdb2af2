/** The script that runs before that of each worker of a node. */
import { belowSite, type Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { intercept } from './intercept.ts';
import { dropKeepalive } from './keepalive.ts';
import { routeRequests } from './requests.ts';
import { nodeUrlOf } from './socket-urls.ts';

/** The build puts this script into a function with this parameter. */
declare const PLACE: Place;

// Browsers choose the service worker for a worker by its own URL.
intercept(globalThis, 'Worker', (args) => {
  const url = URL.parse(String(args[0]), self.location.href)?.href ?? '';
  if (belowSite(PLACE, url) !== url) args[0] = belowSite(PLACE, url);
});

intercept(globalThis, 'WebSocket', (args) => {
  const url = URL.parse(String(args[0]), self.location.href);
  if (url === null) return;
  url.protocol = url.protocol.replace(/^http/, 'ws');
  if (nodeUrlOf(PLACE, url) === undefined) return;
  warn(PLACE.siteUrl, `A worker cannot open a WebSocket to ${url.pathname}. Open it in the page.`);
  // Browsers refuse this port without trying it. The real address may be that of the visitor's machine.
  args[0] = 'wss://backtab.invalid:1/';
});

dropKeepalive();
routeRequests(PLACE);
