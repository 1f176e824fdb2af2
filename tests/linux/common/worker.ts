/** Runs each program whose path it is sent, and answers with how it ended. */
import { parentPort } from 'node:worker_threads';
import { runProgram } from '../../support/sdk.ts';
import type { Ending } from './workers.ts';

async function endingOf(path: string): Promise<Ending> {
  const { outcome, stdout, stderr } = await runProgram(path);
  return {
    end: outcome.kind === 'exit' ? outcome.status : outcome.message,
    output: stdout + stderr,
  };
}

parentPort?.on('message', (path: string) => {
  void endingOf(path)
    .catch((error: unknown) => ({ end: String(error), output: '' }))
    .then((ending) => parentPort?.postMessage(ending));
});
