/** The shell of a node: passes it the messages of the thread that supervises its worker. */
import type { ToWorker } from '../common/protocol.ts';
import { WorkerNode, type WorkerHost } from './worker-node.ts';

/** Makes this worker a node's. Returns the handler for the supervisor's messages. */
export function serveNode(workerHost: WorkerHost): (message: ToWorker) => void {
  // V8 keeps ten frames unless told; the interesting ones of a C++ program lie deeper than that.
  Error.stackTraceLimit = 50;
  let node: WorkerNode | undefined;
  return (message) => {
    if (message.type === 'start') node = new WorkerNode(message, workerHost);
    else node?.receive(message);
  };
}
