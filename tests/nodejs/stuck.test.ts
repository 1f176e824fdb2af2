/** Signals for a node whose worker never gets to its event loop. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { spawn, type Node, type SignalName } from 'backtab';
import { wasmProgram } from '../e2e/support/tool.ts';

async function stuck(t: TestContext, way: string): Promise<Node> {
  const node = spawn({ program: wasmProgram('stuck'), args: [way] });
  t.after(() => {
    node.kill();
    return node.exited;
  });
  assert.equal((await node.stdout.getReader().read()).done, false);
  return node;
}

test('a signal ends a program that never yields, unless the program catches it', async (t) => {
  const survivors = ['handling', 'ignoring', 'blocking', 'signalfd', 'handling-daemon'];
  const victims: [way: string, signal: SignalName, status: number][] = [
    ['plain', 'SIGHUP', 129],
    ['child', 'SIGINT', 130],
    ['handling', 'SIGQUIT', 131],
    ...['handling-child', 'daemon', 'reset', 'exec', 'unblocked'].map(
      (way): [string, SignalName, number] => [way, 'SIGTERM', 143],
    ),
  ];
  const [surviving, dying] = await Promise.all([
    Promise.all(survivors.map((way) => stuck(t, way))),
    Promise.all(victims.map(([way]) => stuck(t, way))),
  ]);
  // These come first, so a deadline for them would be over when the others have ended.
  for (const node of surviving) node.kill('SIGTERM');
  for (const [index, [, signal]] of victims.entries()) dying[index]?.kill(signal);
  const statuses = (nodes: Node[]): Promise<number[]> =>
    Promise.all(nodes.map(async ({ exited }) => (await exited).status));
  assert.deepEqual(
    await statuses(dying),
    victims.map(([, , status]) => status),
  );
  for (const node of surviving) node.kill();
  assert.deepEqual(
    await statuses(surviving),
    survivors.map(() => 137),
  );
});
