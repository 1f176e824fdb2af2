/** The entry point of a node's worker in a browser. */
import type { ToWorker } from '../common/protocol.ts';
import { sharePorts } from './shared-ports.ts';
import { serveNode } from './worker.ts';

const receive = serveNode({
  // The library's types are those of a window, whose postMessage takes this second form too.
  post: (message, transfer = []) => postMessage(message, { transfer }),
});
// `self` is typed as a window; both have message events.
self.addEventListener('message', (event: MessageEvent<ToWorker>) => receive(event.data));

// Pages run this script as a shared worker, too.
if ('onconnect' in self) sharePorts(self);
