/** The entry point of a node's worker in a browser. */
import type { FromWorker, ToWorker } from '../common/protocol.ts';
import { browserStorage, writeLog, type WriteLogMessage } from '../disk/index.ts';
import { RealHost } from '../host/real-host.ts';
import { Collector } from './collector.ts';
import { sharePorts } from './shared-ports.ts';
import { serveNode } from './worker.ts';

const reportLeak = (): void => postMessage({ type: 'leak' } satisfies FromWorker);
const collector = new Collector(new RealHost(), reportLeak);
const receive = serveNode({
  createHost: () => new RealHost().withOwnUptime(),
  release(host) {
    // A browser can remember a failed import, and then fails it for the next node too.
    if (host instanceof RealHost && host.hasFailedWork) reportLeak();
    else collector.collect(host);
  },
  disks: browserStorage,
  // The library's types are those of a window, whose postMessage takes this second form too.
  post: (message, transfer = []) => postMessage(message, { transfer }),
});
// `self` is typed as a window; both have message events.
self.addEventListener('message', ({ data }: MessageEvent<ToWorker | WriteLogMessage>) => {
  if (data.type !== 'write-log') collector.whenReady(() => receive(data));
  else void writeLog(data.file, data.writes).then((isWritten) => postMessage(isWritten));
});

// Pages run this script as a shared worker, too.
if ('onconnect' in self) sharePorts(self);
