import { spawn } from '../../../shim/src/index.ts';
import type { RecordedLine } from '../raft/recorded.ts';
import { argumentsOf, type Setup } from './setup.ts';

/**
 * Runs the simulator, a C++ program, as a node of this page, from beginning to end: some seconds of
 * the cluster's time take a fraction of one.
 *
 * @throws Error with what the program says when it does not run
 */
export async function record(setup: Setup): Promise<RecordedLine[]> {
  const node = spawn({
    program: new URL('programs/simulate.wasm', document.baseURI),
    args: [...argumentsOf(setup), '--record'],
    network: 'simulator',
  });
  const [output, errors, exit] = await Promise.all([
    new Response(node.stdout).text(),
    new Response(node.stderr).text(),
    node.exited,
  ]);
  if (exit.reason !== 'exit' || exit.status !== 0) {
    throw new Error(`the simulator failed: ${exit.message ?? errors}`);
  }
  // cast: the simulator's own format.
  return JSON.parse(`[${output.trimEnd().replaceAll('\n', ',')}]`) as RecordedLine[];
}
