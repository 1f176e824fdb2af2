import { formatDuration } from './duration.ts';
import type { Machine } from './machine.ts';
import { cutBetween } from './network/faults.ts';
import { formatLosses, ProgramNode, type Crash } from './node.ts';
import type { ScriptedFault } from './result.ts';
import type { Run } from './run.ts';

/**
 * The faults that a workload injects itself. Nodes are given by name, and the workload's own is
 * `workload`. A lasting fault returns a function that ends it.
 */
export interface ExplicitFaults {
  /** Kills a node as SIGKILL does. The result restarts it on its disk. */
  kill(node: string): () => void;
  /** Cuts a node's power, so that unsynced data may be lost. The result restarts it on its disk. */
  powerOff(node: string): () => void;
  /** Cuts the links between two groups of nodes; with `oneWay`, only those from the first to the second. */
  partition(
    first: readonly string[],
    second: readonly string[],
    options?: { readonly oneWay?: boolean },
  ): () => void;
  /** Delays the messages from one node to another by `ms`, and by up to `jitterMs` more. */
  delay(from: string, to: string, ms: number, jitterMs?: number): () => void;
  /** Resets the TCP connections of a node: all of them, or those to one other node. */
  reset(node: string, other?: string): void;
  /** Moves a node's wall clock ahead, or back if `ms` is negative. The result moves it back. */
  moveClock(node: string, ms: number): () => void;
  /** Ends all lasting faults, also those that the seed has injected. The seed injects no more. */
  heal(): void;
}

/** What a report says at the end of each lasting fault. */
const endings = {
  kill: 'started again',
  power: 'started again',
  partition: 'the partition ends',
  delay: 'the delay ends',
  'clock-jump': 'the clock is set right',
};

/** What ends each lasting fault of a run, whichever workload has injected it. */
const lastingFaults = new WeakMap<Run, Set<() => void>>();

/** Creates the faults of a run's workload. They are part of it, so shrinking leaves them in. */
export function explicitFaults(run: Run): ExplicitFaults {
  const { network } = run;
  const lasting = lastingFaults.get(run) ?? new Set();
  lastingFaults.set(run, lasting);
  const named = (name: string): Machine => {
    const machine = network.machines.find((each) => each.name === name);
    if (machine !== undefined) return machine;
    const names = network.machines.map((each) => each.name).join(', ');
    throw new TypeError(`no node is named "${name}"; the nodes are ${names}`);
  };
  const list = (node: Machine, kind: string, text: string): ScriptedFault => {
    const fault = { node: node.name, kind, timeMs: run.now(), text };
    if (!run.isOver) run.scriptedFaults.push(fault);
    return fault;
  };
  const inject = (
    node: Machine,
    kind: keyof typeof endings,
    text: string,
    begin: (fault: ScriptedFault) => () => void,
  ): (() => void) => {
    node.record('fault', text);
    const undo = begin(list(node, kind, text));
    const end = (): void => {
      if (!lasting.delete(end)) return;
      list(node, 'end', endings[kind]);
      undo();
    };
    lasting.add(end);
    return end;
  };
  const crash = (name: string, kind: Crash, text: string): (() => void) => {
    const node = named(name);
    if (!(node instanceof ProgramNode) || node.isWorkload) {
      throw new TypeError(`"${name}" is a workload, and a workload is never killed`);
    }
    return inject(node, kind, text, (fault) =>
      node.crash(kind, node.random('explicit crashes'), (losses) => {
        if (run.isObserved && losses.length > 0)
          Object.assign(fault, { detail: formatLosses(losses) });
      }),
    );
  };
  return {
    kill: (node) => crash(node, 'kill', 'killed'),
    powerOff: (node) => crash(node, 'power', 'power loss'),
    partition(first, second, { oneWay = false } = {}) {
      const [near, far] = [first.map(named), second.map(named)];
      if (near[0] === undefined) return () => undefined;
      const [from, to] = [first.join(', '), second.join(', ')];
      const text = oneWay
        ? `one-way partition from ${from} to ${to}`
        : `partition between ${from} and ${to}`;
      return inject(near[0], 'partition', text, () => cutBetween(network, near, far, !oneWay));
    },
    delay(from, to, delayMs, jitterMs = 0) {
      checkTimes(delayMs, jitterMs);
      const link = network.link(named(from), named(to));
      const text = `messages to ${to} take ${formatDuration(delayMs)} longer`;
      return inject(link.from, 'delay', text, () => link.congest({ delayMs, jitterMs }));
    },
    reset(name, other) {
      const [node, peer] = [named(name), other === undefined ? undefined : named(other)];
      const text = `the connections${peer ? ` to ${peer.name}` : ''} are reset`;
      node.record('fault', text);
      list(node, 'reset', text);
      network.reset(node, peer);
    },
    moveClock(name, ms) {
      checkTimes(Math.abs(ms));
      const node = named(name);
      return inject(node, 'clock-jump', `the clock jumps by ${formatDuration(ms)}`, () => {
        node.moveClock(ms);
        return () => node.moveClock(-ms);
      });
    },
    heal() {
      for (const end of [...lasting]) end();
      run.heal();
    },
  };
}

function checkTimes(...times: readonly number[]): void {
  const wrong = times.findIndex((ms) => !(ms >= 0 && Number.isFinite(ms)));
  if (wrong !== -1) throw new TypeError(`${times[wrong]} is not a duration in milliseconds`);
}
