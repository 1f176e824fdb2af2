/** What the tool agrees on with nodes, gateways, the service worker and other tabs. Pages can import it. */
export { CHECKPOINT_CACHE } from '../checkpoint-place.ts';
export { RealHost } from '../host/real-host.ts';
export { HTML_INSTEAD, isHtml } from '../hosting.ts';
export { Batcher, splitBatch } from '../net/outside/batches.ts';
export { datagramCost, Refusal, TLS_SUFFIX } from '../net/outside/wisp.ts';
export { openRelay, type Relay } from '../relay.ts';
export { fragmentOf, PAGE_EVENT, pathWithin, setHomePage } from '../service-worker/home-pages.ts';
export { reloadPages } from '../service-worker/reload.ts';
export { linkBelowSite } from '../service-worker/root-paths.ts';
export { warn, watchWarnings } from '../service-worker/warnings.ts';
export { stackLock, takeTurn, watchPage } from '../sharing/turn.ts';
