import { spawn, type ExitStatus, type Node } from '../../../shim/src/index.ts';
import { hostOf } from './links.ts';

/** How much is kept of what a node writes to standard error: enough for its last line. */
const LOG_LENGTH = 2000;

/** Told when a node has ended that nobody had ended, with the last line that it wrote. */
export type OnEnd = (id: number, exit: ExitStatus, lastWords: string) => void;

/** The nodes that run in this tab: each is a worker with the C++ server in it, and a disk. */
export class OwnNodes {
  readonly program = new URL('programs/raftd.wasm', document.baseURI);
  readonly #network: string;
  readonly #onEnd: OnEnd;
  readonly #running = new Map<number, Node>();

  constructor(network: string, onEnd: OnEnd) {
    this.#network = network;
    this.#onEnd = onEnd;
  }

  has(id: number): boolean {
    return this.#running.has(id);
  }

  /** Stands for the life that a node has in this tab; undefined if it has none. */
  lifeOf(id: number): object | undefined {
    return this.#running.get(id);
  }

  /** Starts a node that does not run, with the disk that it has. */
  start(id: number, args: readonly string[]): void {
    const process = spawn({
      program: this.program,
      args,
      name: hostOf(id),
      disk: hostOf(id),
      network: this.#network,
      carrier: 'auto',
      faults: true,
    });
    this.#running.set(id, process);
    void this.#watch(id, process);
  }

  /** Ends a node's worker at once: nothing more is written. Resolves when it has gone. */
  async kill(id: number): Promise<void> {
    const process = this.#running.get(id);
    this.#running.delete(id);
    process?.kill();
    await process?.exited;
  }

  async #watch(id: number, process: Node): Promise<void> {
    let log = '';
    void process.stdout.pipeTo(new WritableStream()).catch(() => undefined);
    const written = process.stderr
      .pipeThrough(new TextDecoderStream())
      .pipeTo(new WritableStream({ write: (text) => void (log = (log + text).slice(-LOG_LENGTH)) }))
      .catch(() => undefined);
    const exit = await process.exited;
    await written;
    if (this.#running.get(id) !== process) return;
    this.#running.delete(id);
    this.#onEnd(id, exit, log.trimEnd().split('\n').at(-1) ?? '');
  }
}
