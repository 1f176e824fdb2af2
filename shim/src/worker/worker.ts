/** The shell of a node: passes it the messages of the thread that supervises its worker. */
import type { ToWorker } from '../common/protocol.ts';
import { WorkerNode, type WorkerHost } from './worker-node.ts';

/** Runs nodes in this worker, one after the other. Returns the handler for the supervisor's messages. */
export function serveNode(workerHost: WorkerHost): (message: ToWorker) => void {
  // V8 keeps ten frames unless told; the interesting ones of a C++ program lie deeper than that.
  Error.stackTraceLimit = 100;
  let node: WorkerNode | undefined;
  const post: WorkerHost['post'] = (message, transfer) => {
    // An idle worker must not keep the last node's disks in memory.
    if (message.type === 'ended') node = undefined;
    workerHost.post(message, transfer);
  };
  return (message) => {
    if (message.type !== 'start') node?.receive(message);
    else node = new WorkerNode(message, { ...workerHost, post });
  };
}
