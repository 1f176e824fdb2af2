/**
 * Starts the next copy of a snapshot while the present one is in use. A spare costs a thread and its memory,
 * and the last one is never used, so only a caller that keeps replacing its copies gets them.
 */
import { JsonValue } from '../json.ts';
import { Instance, type AnyInstance } from './instance.ts';
import { Loading } from './loading.ts';
import type { ServerOptions } from './options.ts';
import type { Kind } from './recipe.ts';
import { openSnapshot } from './snapshot.ts';
import type { SnapshotContents } from './snapshot-file.ts';
import type { Supervisor } from './supervisor.ts';
import { sharingOf } from './takeover.ts';

/** How many copies must have ended before the first spare is started. */
const ENDED_BEFORE_SPARE = 2;

/** Beside a server's own options, these give a copy nothing that another one could hold or notice. */
const HARMLESS = ['port', 'args', 'env', 'timeoutMs', 'workerUrl'];

/** Copies of one snapshot with the same options. */
interface Series {
  readonly snapshot: WeakRef<SnapshotContents>;
  /** The options, as JSON. */
  readonly key: string;
  ended: number;
  spare?: Spare | undefined;
}

/** That of the latest copy, for each kind of server. */
const latestSeries = new WeakMap<object, Series>();

/** A copy that nobody has asked for yet. It ends after a few seconds unless it is taken. */
class Spare {
  #instance: Promise<AnyInstance | undefined> | undefined;
  #isTaken = false;
  #unpark: (() => void) | undefined;

  constructor(starting: Promise<AnyInstance>) {
    this.#instance = starting.then(
      (instance) => {
        if (!this.#isTaken) this.#park(instance.supervisor);
        return instance;
      },
      // The start that takes its place reports the failure.
      () => undefined,
    );
  }

  /** Resolves to undefined if the copy has ended. */
  async take(): Promise<AnyInstance | undefined> {
    this.#isTaken = true;
    this.#unpark?.();
    const instance = await this.#instance;
    return instance?.supervisor.isOver === false ? instance : undefined;
  }

  #park(supervisor: Supervisor): void {
    this.#unpark = supervisor.slot.park(() => {
      // They refer to the snapshot, which the garbage collector must be able to free.
      this.#instance = this.#unpark = undefined;
      supervisor.kill();
    });
  }
}

/** As `Instance.start`, but it opens the option `from`, and may resolve to a copy that was started earlier. */
export async function startOrTakeSpare<Options extends ServerOptions>(
  kind: Kind<Options>,
  given: object,
): Promise<AnyInstance> {
  const entries = new JsonValue(given, ['options']).entries();
  const from = entries.find(([name]) => name === 'from')?.[1].raw;
  if (from === undefined) return await Instance.start(kind, given);
  const opening = new Loading(kind.assets, given).run(
    () => openSnapshot(kind.assets, from, ['options', 'from']),
    sharingOf(given).signal,
  );
  // An aborted start does not wait for it.
  opening.catch(() => undefined);
  const others = entries.filter(([name, { raw }]) => name !== 'from' && raw !== undefined);
  const isPlain = others.every(([name]) => name in kind.options || HARMLESS.includes(name));
  if (!isPlain) return await Instance.start(kind, given, opening);
  // The first start prepares its worker while the snapshot is being read.
  const snapshot = latestSeries.get(kind) && (await opening);
  const latest = latestSeries.get(kind);
  const key = keyOf(others);
  const known = latest?.key === key && latest?.snapshot.deref() === snapshot ? latest : undefined;
  const taking = known?.spare?.take();
  const starting = (async () => (await taking) ?? (await Instance.start(kind, given, opening)))();
  if (known !== undefined && known.ended >= ENDED_BEFORE_SPARE)
    known.spare = new Spare(Instance.start(kind, given, opening));
  const instance = await starting;
  if (key !== undefined && instance.recipe.isSlowToWarm === true) {
    const series = known ?? { snapshot: new WeakRef(await opening), key, ended: 0 };
    latestSeries.set(kind, series);
    void instance.supervisor.exited.then(() => series.ended++);
  }
  return instance;
}

/** Undefined for options that are no JSON. `Instance.start` says what is wrong with them. */
function keyOf(options: readonly (readonly [string, JsonValue])[]): string | undefined {
  try {
    return JSON.stringify(options.map(([name, { raw }]) => [name, raw]));
  } catch {
    return undefined;
  }
}
