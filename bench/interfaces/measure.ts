/** What the suite `interfaces` runs in a page and in Node.js. */
import type * as backtab from 'backtab';

/** A worker that posts each message back, and moves its `list` if it says so. */
export const ECHO = `(port) => {
  port.onmessage = ({ data }) => port.postMessage(data, data.moves ? [data.list.buffer] : []);
}`;

/** Our side of such a worker. */
export interface EchoPort {
  postMessage(message: unknown, transfer: ArrayBuffer[]): void;
  onmessage: ((event: { data: unknown }) => void) | null;
}

interface World {
  add(a: number, b: number): number;
  relay(a: number): number;
  echo(list: Float32Array): Float32Array;
}

/** Resolves to the microseconds of each kind of call, in each round. It uses nothing but its arguments. */
export async function measure(
  { spawn }: Pick<typeof backtab, 'spawn'>,
  program: Uint8Array,
  port: EchoPort,
): Promise<Record<string, number[]>> {
  const node = spawn<World>({ program, imports: { next: (a: number) => a + 1 } });
  const { add, relay, echo } = await node.exports;
  let answer: (data: unknown) => void = () => undefined;
  port.onmessage = ({ data }) => answer(data);
  const ask = (message: object, transfer: ArrayBuffer[] = []): Promise<unknown> =>
    new Promise((resolve) => {
      answer = resolve;
      port.postMessage(message, transfer);
    });
  const list = new Float32Array(2 ** 18).fill(1.5);
  // As with a call, the sender keeps its list.
  const moveCopy = (copy = list.slice()): Promise<unknown> =>
    ask({ moves: true, list: copy }, [copy.buffer]);
  const kinds: Record<string, [count: number, () => Promise<unknown>]> = {
    message: [2000, () => ask({ id: 1, args: [1, 2] })],
    call: [2000, () => add(1, 2)],
    twoMessages: [1000, () => ask({ id: 1, args: [1] }).then(() => ask({ id: 2, args: [2] }))],
    callWithImport: [1000, () => relay(1)],
    transfer: [100, () => moveCopy()],
    listCall: [100, () => echo(list)],
  };
  if ((await relay(1)) !== 2 || (await echo(list)).at(-1) !== 1.5)
    throw new Error('a wrong result');
  const times: Record<string, number[]> = {};
  for (let round = 0; round < 9; round++) {
    for (const [name, [count, work]] of Object.entries(kinds)) {
      const began = performance.now();
      for (let i = 0; i < count; i++) await work();
      (times[name] ??= []).push(((performance.now() - began) * 1000) / count);
    }
  }
  node.kill();
  return times;
}
