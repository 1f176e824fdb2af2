import { constants } from 'node:fs';
import { getSystemErrorName } from 'node:util';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Opener } from './opener.ts';
import { PHASE, phases, RESULT, type Connect, type Request } from './protocol.ts';

/** Closes are batched, because the keeper looks at every descriptor of the process for each batch. */
const BATCH_SIZE = 16;
const BATCH_MS = 10;

/** A worker's connection to the keeper. */
export class KeeperClient implements Opener {
  readonly #port: MessagePort;
  readonly #call = new Int32Array(new SharedArrayBuffer(8));
  readonly #writable = new Set<number>();
  readonly #batch: number[] = [];
  // oxlint-disable-next-line no-restricted-globals -- the connection outlives the worker's nodes
  readonly #timer = setTimeout(() => this.flush(), BATCH_MS).unref();

  constructor(origin: MessagePort) {
    const { port1, port2: port } = new MessageChannel();
    this.#port = port1;
    origin.postMessage({ type: 'connect-keeper', port, call: this.#call } satisfies Connect, [
      port,
    ]);
  }

  open(path: string | Buffer, flags: number): number {
    const result = this.#ask({ type: 'open', path, flags });
    if (result < 0) {
      const code = getSystemErrorName(result);
      throw Object.assign(new Error(code), { code, errno: result, syscall: 'open' });
    }
    if ((flags & (constants.O_WRONLY | constants.O_RDWR)) === 0) this.#writable.delete(result);
    else this.#writable.add(result);
    return result;
  }

  close(fd: number): void {
    const count = this.#batch.push(fd);
    if (count === 1) this.#timer.refresh();
    else if (count === BATCH_SIZE) this.flush();
  }

  flush(): void {
    if (this.#batch.length > 0) this.#ask({ type: 'close', descriptors: this.#batch.splice(0) });
  }

  /** Flushes if a written file waits to be closed, since the host cannot execute it until then. */
  flushWritten(): void {
    if (this.#batch.some((fd) => this.#writable.has(fd))) this.flush();
  }

  /** Once the connection has ended, this blocks until the thread is terminated. */
  #ask(request: Request): number {
    const call = this.#call;
    Atomics.compareExchange(call, PHASE, phases.idle, phases.asked);
    this.#port.postMessage(request);
    for (let phase; (phase = Atomics.load(call, PHASE)) !== phases.idle;)
      // oxlint-disable-next-line eslint-js/no-restricted-syntax -- it stands for a synchronous system call
      Atomics.wait(call, PHASE, phase);
    return Atomics.load(call, RESULT);
  }
}
