/** Reads a process's standard input without consuming it, so that a native program takes only what it reads. */
import { checked, OpenFile } from './open-file.ts';
import { errno, pollEvents, type SystemCalls } from './system-calls.ts';

/** One page, which is all that the supervisor's pipe holds (sdk/cross/supervisor.c). */
const PEEK_SIZE = 4096;

const [SPLICE_F_NONBLOCK, MSG_PEEK, MSG_DONTWAIT, FIONREAD, SEEK_CUR] = [2, 2, 0x40, 0x541b, 1];

/** The next bytes of the input. */
export interface Peeked {
  readonly bytes: Uint8Array;
  /** Whether they could not be left in place, as on a terminal. */
  readonly isConsumed: boolean;
}

export function inputPeeker(calls: SystemCalls): {
  peek(): Promise<Peeked>;
  skip(count: number): Promise<void>;
} {
  const input = new OpenFile(calls, 0);
  /** A pipe for `tee`. */
  let scratch: readonly number[] | undefined;

  /** Resolves with undefined if another reader was faster. */
  const tryToPeek = async (): Promise<Peeked | undefined> => {
    const left = (bytes: Uint8Array): Peeked => ({ bytes, isConsumed: false });
    const [reader = -1, writer = -1] = (scratch ??= await calls.callWith(
      (result, memory, ends) => (result < 0 ? [] : [...new Int32Array(memory.buffer, ends, 2)]),
      ...['pipe2', { output: 8 }, 0],
    ));
    const copied = await calls.call('tee', 0, writer, PEEK_SIZE, SPLICE_F_NONBLOCK);
    if (copied === -errno.again) return undefined;
    if (copied >= 0) return left(await new OpenFile(calls, reader).read(copied, 'position'));
    const [received, bytes] = await calls.callWith(
      (count, memory, buffer) => [count, memory.slice(buffer, buffer + count)] as const,
      ...['recvfrom', 0, { output: PEEK_SIZE }, PEEK_SIZE, MSG_PEEK | MSG_DONTWAIT, 0, 0],
    );
    if (received === -errno.again) return undefined;
    if (received !== -errno.notSocket) return (checked(received), left(bytes));
    const offset = await calls.callWith(
      (result, memory, buffer) =>
        result < 0 ? result : Number(new DataView(memory.buffer).getBigInt64(buffer, true)),
      ...['_llseek', 0, 0, 0, { output: 8 }, SEEK_CUR],
    );
    if (offset >= 0) return left(await input.read(PEEK_SIZE, offset));
    return { bytes: await input.read(PEEK_SIZE, 'position'), isConsumed: true };
  };

  return {
    async peek() {
      for (;;) {
        await calls.poll(0, pollEvents.in);
        const peeked = await tryToPeek();
        if (peeked) return peeked;
      }
    },
    async skip(count) {
      // Another reader may have taken them, and the read must not block.
      const available = await calls.callWith(
        (result, memory, buffer) =>
          result < 0 ? count : new DataView(memory.buffer).getUint32(buffer, true),
        ...['ioctl', 0, FIONREAD, { output: 4 }],
      );
      if (count > 0 && available > 0) await input.read(count, 'position');
    },
  };
}
