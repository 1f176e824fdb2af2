import { DEFAULT_NETWORK, type SpawnOptions } from '../index.ts';
import { abortable } from '../host/abortable.ts';
import { sleep, within, type Clock } from '../host/clock.ts';

type Place = Pick<SpawnOptions, 'network' | 'name' | 'ip' | 'disk' | 'mounts'>;

/** A start or a shutdown in progress. */
interface Step {
  readonly resources: readonly string[];
  readonly signal?: AbortSignal | undefined;
  readonly done: Promise<unknown>;
}

/** The name, address and disks that a node needs for itself. The options need not have been validated. */
export function resourcesOf({ network, name, ip, disk, mounts }: Place): string[] {
  const mounted = Object.values<Record<string, unknown> | undefined>({ ...(mounts as object) }).map(
    (mount) => (mount?.['readOnly'] === true ? undefined : mount?.['disk']),
  );
  return Object.entries({ name: [name], ip: [ip], disk: [disk, ...mounted] }).flatMap(
    ([kind, values]) =>
      values.flatMap((value) =>
        typeof value === 'string' ? `${network ?? DEFAULT_NETWORK} ${kind} ${value}` : [],
      ),
  );
}

/** Makes a start wait for the starts and shutdowns that have its name or disk, so that a remount never races. */
export class Succession {
  readonly #clock: Clock;
  readonly #starts = new Set<Step>();
  readonly #shutdowns = new Set<Step>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `start` when it is its turn, or after `timeoutMs`. Later starts wait for the `stop` of its result. */
  start<Started extends { stop(): Promise<void> }>(
    resources: readonly string[],
    {
      signal,
      timeoutMs = Infinity,
    }: { readonly signal?: AbortSignal | undefined; readonly timeoutMs?: number },
    start: () => Promise<Started>,
  ): Promise<Started> {
    // An aborted start also ends the downloads of its package.
    const obstacles = (steps: Set<Step>): Promise<unknown>[] =>
      [...steps]
        .filter(
          (step) =>
            step.signal?.aborted === true ||
            step.resources.some((each) => resources.includes(each)),
        )
        .map(({ done }) => done);
    const wait = async (): Promise<void> => {
      const starts = obstacles(this.#starts);
      await Promise.all(starts);
      // A cleanup calls `stop` when the promise of its start resolves.
      if (starts.length > 0) await sleep(this.#clock, 0);
      await Promise.all(obstacles(this.#shutdowns));
    };
    const run = async (): Promise<Started> => {
      if (signal !== undefined || resources.length + this.#starts.size > 0)
        await within(this.#clock, timeoutMs >= 1 ? timeoutMs : Infinity, abortable(wait(), signal));
      signal?.throwIfAborted();
      const started = await start();
      const plain = started.stop.bind(started);
      const stop = (): Promise<void> => track(this.#shutdowns, { resources }, plain());
      return Object.assign(
        started,
        { stop },
        'asyncDispose' in Symbol && { [Symbol.asyncDispose]: stop },
      );
    };
    return track(this.#starts, { resources, signal }, run());
  }
}

function track<T>(steps: Set<Step>, what: Omit<Step, 'done'>, work: Promise<T>): Promise<T> {
  const step: Step = { ...what, done: Promise.allSettled([work]).then(() => steps.delete(step)) };
  steps.add(step);
  return work;
}
