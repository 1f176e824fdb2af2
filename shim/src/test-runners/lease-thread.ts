/** The thread that connects to the pool while `forNodeTest` blocks. */
import { workerData } from 'node:worker_threads';
import { Connection } from './connection.ts';
import type { LeaseData } from './node-test.ts';

// cast: node-test.ts starts this thread.
const { configuration, worker, port, done } = workerData as LeaseData;

const notices: string[] = [];

function finish(result: unknown): void {
  port.postMessage({ result, notices });
  Atomics.store(done, 0, 1);
  Atomics.notify(done, 0);
}

async function lease(): Promise<void> {
  const connection = await Connection.open(configuration, worker, (each) => notices.push(each));
  finish(await connection.lease());
  connection.hold();
}

lease().catch(finish);
