/** The entry point of a node's worker in a browser. */
import type { ToWorker } from '../common/protocol.ts';
import { browserStorage, writeLog, type WriteLogMessage } from '../disk/index.ts';
import { RealHost } from '../host/real-host.ts';
import { sharePorts } from './shared-ports.ts';
import { serveNode } from './worker.ts';

const receive = serveNode({
  createHost: () => new RealHost(),
  disks: browserStorage,
  // The library's types are those of a window, whose postMessage takes this second form too.
  post: (message, transfer = []) => postMessage(message, { transfer }),
});
// `self` is typed as a window; both have message events.
self.addEventListener('message', ({ data }: MessageEvent<ToWorker | WriteLogMessage>) => {
  if (data.type !== 'write-log') receive(data);
  else void writeLog(data.file, data.writes).then((isWritten) => postMessage(isWritten));
});

// Pages run this script as a shared worker, too.
if ('onconnect' in self) sharePorts(self);
