/** Notices a run that passes because nothing happens in it. A search reports what all its runs agree on. */
import type { TcpUsage } from '../net/tcp/tcp.ts';
import { tally } from './history/tally.ts';
import type { Machine } from './machine.ts';
import type { Run } from './run.ts';

/** The start of an error in a text protocol, such as Redis's or HTTP. Status 404 can be the result of a read. */
const ERROR_REPLY = /^(-[A-Z]{3}|ERR|FAIL|BUSY|NOT.?LEADER|HTTP\/1\.\d (?!404)[45])/i;

/** What the nodes of one run have done with each other. */
export class Activity {
  readonly #run: Run;
  readonly #tallyAtStart = { ...tally };
  readonly #usages: (readonly [Machine, TcpUsage])[] = [];
  /** The names of the nodes that have sent data, or were sent some. */
  readonly #talkers = new Set<string>();
  /** The servers whose further messages may be the rest of an error in HTTP. */
  readonly #refusing = new Set<Machine>();
  #isAnswered = false;
  hasWritten = false;

  constructor(run: Run) {
    this.#run = run;
  }

  noteStack(machine: Machine, usage: TcpUsage): void {
    this.#usages.push([machine, usage]);
  }

  noteMessage(from: Machine, to: string, payload: Uint8Array): void {
    this.#talkers.add(from.name).add(to);
    if (this.#isAnswered) return;
    if (!this.#run.network.machines.some(({ name, isWorkload }) => isWorkload && name === to))
      return;
    const head = String.fromCharCode(...payload.subarray(0, 12));
    const isHttp = head.startsWith('HTTP/1.');
    if (isHttp) this.#refusing.add(from);
    this.#isAnswered = !ERROR_REPLY.test(head) && (isHttp || !this.#refusing.has(from));
  }

  /** Whether a program has listened on a TCP port. */
  hasServer(): boolean {
    return this.#has('hasListened');
  }

  /** The signs that the run has tested nothing, in words. */
  signsOfEmptiness(): string[] {
    const run = this.#run;
    const { invoked, completed } = this.#tallyAtStart;
    const hasCompleted = tally.completed > completed;
    const isUnserved = !hasCompleted && (tally.invoked > invoked || this.#isUnanswered());
    const jobs = run.setup.nodes.flatMap(({ after }) => after);
    // In other runs, a fault can delay an exit beyond the end.
    const exited = run.learned('servers that exit', () =>
      run.nodes.flatMap(({ name, isWorkload, hasExited }) =>
        hasExited && !isWorkload && !jobs.includes(name) ? name : [],
      ),
    );
    const unused = exited.filter((name) => !this.#talkers.has(name));
    const isTest = run.isAlone && this.#testsItself();
    return [
      ...(isTest ? [] : unused.map((name) => `${name} exited before it served any client or peer`)),
      ...(isUnserved
        ? ['no client completed anything: the workload got no reply, or only errors']
        : []),
    ];
  }

  /** A single program does, unless it has waited for clients, or was only there to crash and kept nothing. */
  #testsItself(): boolean {
    const run = this.#run;
    if (this.#has('hasConnected')) return true;
    if (this.#has('hasListened')) return false;
    const hasOtherFaults = run.hasInjected('threads') || run.hasInjected('clock');
    return this.hasWritten || hasOtherFaults || !(run.has('kill') || run.has('power'));
  }

  #isUnanswered(): boolean {
    const { network, nodes, scriptedFaults } = this.#run;
    const clients = network.machines.filter(({ isWorkload }) => isWorkload);
    const servers = nodes.filter(({ isWorkload }) => !isWorkload);
    if (this.#isAnswered || clients.length === 0 || servers.length === 0) return false;
    if (this.#has('hasConnected', clients)) return true;
    // A workload may be there only to inject faults, or to check what jobs have left on a disk.
    const hasRunningServer = servers.some(({ hasExited }) => !hasExited);
    return scriptedFaults.length === 0 && (hasRunningServer || this.#has('hasListened', servers));
  }

  #has(what: keyof TcpUsage, among: readonly Machine[] = this.#run.nodes): boolean {
    return this.#usages.some(([machine, usage]) => usage[what] && among.includes(machine));
  }
}
