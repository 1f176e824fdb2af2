import type { Cancel } from '../../host/clock.ts';
import type { Host } from '../../host/host.ts';
import type { Stack } from '../../net/stack.ts';
import { explicitFaults, type ExplicitFaults } from '../explicit-faults.ts';
import type { Machine } from '../machine.ts';
import type { LineListener } from '../output-lines.ts';

/** Methods as functions that need no `this`. */
type Unbound<Methods> = { readonly [Name in keyof Methods & string]: Methods[Name] };

/**
 * All that a JavaScript workload and its network stack can do to a run. Failure files name these
 * functions, so their names and arguments are a stored format.
 */
export interface Actions extends Unbound<ExplicitFaults> {
  readonly now: () => number;
  readonly systemTime: () => number;
  readonly after: (ms: number, callback: () => void) => Cancel;
  readonly post: (callback: () => void) => void;
  /** Opens a channel of the carrier. The result posts a frame, or without one closes the channel. */
  readonly open: (name: string, receive: (frame: unknown) => void) => (frame?: ArrayBuffer) => void;
  readonly acquire: (lock: string) => Promise<boolean>;
  readonly release: (lock: string) => void;
  readonly listen: (listener: LineListener) => void;
  readonly log: (line: string) => void;
  readonly cover: (message: string, held: boolean) => void;
  readonly fail: (message: string) => void;
  readonly pass: () => void;
  /** Leaves all that the workload waits for pending for ever. */
  readonly end: () => void;
}

/** The machine of a workload, once it is on. */
export interface Booted {
  readonly actions: Actions;
  /** Resolves at the action `end`. */
  readonly ended: Promise<void>;
  /** Creates a network stack that reaches the run only through these actions. */
  readonly join: (actions: Actions) => Promise<Stack>;
}

/** Turns the machine of a workload on. */
export function boot(machine: Machine): Booted {
  const { run } = machine;
  const host: Host = machine.createHost();
  machine.record('start', 'start');
  const [carrier, locks] = [run.network.attach(machine), host.locks()];
  const { promise: ended, resolve } = Promise.withResolvers<undefined>();
  const actions: Actions = {
    ...explicitFaults(run),
    now: host.now.bind(host),
    systemTime: host.systemTime.bind(host),
    after: host.after.bind(host),
    post: host.post.bind(host),
    open(name, receive) {
      const channel = carrier.open(name, receive);
      return (frame) => (frame ? channel.post(frame) : channel.close());
    },
    acquire: (lock) => locks.acquire(lock, 0),
    release: (lock) => locks.release(lock),
    listen: (listener) =>
      run.lines.listen((line, node) => {
        if (node !== machine.name) listener(line, node);
      }),
    log: (line) => machine.print('stdout', new TextEncoder().encode(`${line}\n`)),
    cover: (message, held) => run.cover(message, held),
    fail: (message) => run.fail(machine, message),
    pass: () => machine.record('exit', 'status 0'),
    end() {
      // The stack is left as it is: closing it would reject what the workload no longer waits for.
      host.close();
      run.network.powerOff(machine);
      resolve(undefined);
    },
  };
  const join: Booted['join'] = ({ now, systemTime, after, post, open, acquire, release }) => {
    Object.assign(host, {
      now,
      systemTime,
      after,
      post,
      locks: () => ({ ...locks, acquire, release }),
    });
    return machine.joinNetwork(host, undefined, {
      ...carrier,
      open(name, receive) {
        const channel = open(name, receive);
        return { post: (frame) => channel(frame), close: () => channel() };
      },
    });
  };
  return { actions, ended, join };
}
