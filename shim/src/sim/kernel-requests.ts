/** What a node's kernel asks and announces beyond WASI. sdk/kernel/host/simulator.h is the other end. */
import type { Host, KernelLink } from '../host/host.ts';
import { perHost } from '../host/per-host.ts';
import { PAGE_SIZE, type PageRange } from './disk/contents.ts';
import type { Model, SimRun } from './model.ts';
import { compileAdapter } from './threads/points.ts';

const questions = { processors: 0, syncFromPage: 1, syncToPage: 2, userTimeout: 3 } as const;

/** The last page of a sync of a whole file. */
const LAST_PAGE = 2 ** 32 - 1;

/** The syncs that are announced and have not begun. */
const syncsOf = perHost((): { count: number; range?: PageRange | undefined } => ({ count: 0 }));

/** What the sync that begins now covers; undefined for everything. */
export function takeSyncRange(host: Host): PageRange | undefined {
  const syncs = syncsOf(host);
  if (syncs.count === 0) return undefined;
  syncs.count--;
  return syncs.range;
}

/** Answers the kernel of each node. */
export function kernelModel(run: SimRun): Model {
  return { start: ({ host }) => void (host.kernelLink = new KernelRequests(run, host)) };
}

class KernelRequests implements KernelLink {
  readonly #run: SimRun;
  readonly #host: Host;
  #fromPage = 0;
  #userTimeoutMs: number | undefined;

  constructor(run: SimRun, host: Host) {
    this.#run = run;
    this.#host = host;
  }

  attach(exports: WebAssembly.Exports): void {
    const { 'backtab:simulator': slot, __indirect_function_table: table } = exports;
    if (typeof slot !== 'function' || !(table instanceof WebAssembly.Table)) return;
    const adapter = this.#run.learned('the adapter of requests', compileAdapter);
    const listener = (question: number, value: number): number =>
      this.#answer(question, value >>> 0);
    const instance = new WebAssembly.Instance(adapter, { '': { listener } });
    // cast: the export returns an index in the table.
    table.set((slot as () => number)(), instance.exports.listener);
  }

  takeUserTimeout(): number | undefined {
    const ms = this.#userTimeoutMs;
    this.#userTimeoutMs = undefined;
    return ms;
  }

  #answer(question: number, value: number): number {
    if (question === questions.processors) return this.#run.setup.processors;
    if (question === questions.syncFromPage) this.#fromPage = value;
    else if (question === questions.syncToPage) this.#announceSync(value);
    else if (question === questions.userTimeout) this.#userTimeoutMs = value;
    else return 0;
    return 1;
  }

  #announceSync(lastPage: number): void {
    const syncs = syncsOf(this.#host);
    // A thread can yield before its sync begins. If another one then announces too, nothing tells
    // the two apart, and only the whole file is right for both.
    const isWhole = ++syncs.count > 1 || lastPage === LAST_PAGE;
    syncs.range = isWhole
      ? undefined
      : { begin: this.#fromPage * PAGE_SIZE, end: (lastPage + 1) * PAGE_SIZE };
  }
}
