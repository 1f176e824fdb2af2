/** What all servers' packages share: the object that `start` resolves to. */
import { JsonValue } from '../json.ts';
import { Turns } from '../turns.ts';
import type { ServerAnswer, ServerRequest } from '../wasi/server/control.ts';
import { moveClock, readDuration, readTime } from './clock.ts';
import { rethrowWithCode } from './errors.ts';
import { addressOf, handoverMember } from './handover.ts';
import type { AnyInstance } from './instance.ts';
import { keepAlive, withKeepAlive } from './keep-alive.ts';
import { observerMember } from './observer.ts';
import type { ServerOptions } from './options.ts';
import { between } from './read-options.ts';
import type { Kind } from './recipe.ts';
import type { Server, ServerClock, ServerFaults, Snapshot } from './server.ts';
import { snapshotOf } from './snapshot.ts';
import { startOrTakeSpare } from './spare.ts';
import { SHARING } from './takeover.ts';
import { sleep } from './timers.ts';

/** Connections time out if their data is not acknowledged for a minute. */
const MAX_LATENCY_MS = 30_000;

/** Runs work after all earlier work on the server, unless that has ended. */
type InTurn = <T>(work: () => Promise<T>) => Promise<T>;

/** Starts a server, and resolves when it is ready. */
export async function launch<Options extends ServerOptions>(
  kind: Kind<Options>,
  options: object,
): Promise<Server> {
  const instance = await startOrTakeSpare(kind, options);
  const { supervisor, recipe } = instance;
  const turns = new Turns();
  const inTurn: InTurn = (work) =>
    keepAlive(
      turns.take(() => {
        supervisor.refuseIfOver(recipe);
        return work();
      }),
    );
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopped ??= keepAlive(turns.take(() => supervisor.stop())));
  const capture = async (): Promise<(isRaw?: boolean) => Promise<Snapshot>> => {
    const complete = await inTurn(() => instance.capture());
    return (isRaw) => keepAlive(complete(isRaw)).then(snapshotOf);
  };
  return {
    ...addressOf(instance),
    node: supervisor.running.node,
    exited: supervisor.exited,
    async connect() {
      await inTurn(() => Promise.resolve());
      return withKeepAlive(await keepAlive(supervisor.running.connect()));
    },
    logs: () => supervisor.output.text,
    async snapshot() {
      if (!supervisor.isOver || !instance.hasRemains)
        return snapshotOf(await inTurn(() => instance.snapshot()));
      await keepAlive(supervisor.exited);
      return snapshotOf(await instance.remains());
    },
    restore: (source) => inTurn(() => instance.restore(source)).catch(rethrowWithCode),
    faults: faultsOf(instance, inTurn),
    clock: clockOf(instance, inTurn),
    ref() {
      supervisor.slot.setReferenced(true);
      return this;
    },
    unref() {
      supervisor.slot.setReferenced(false);
      return this;
    },
    kill: (signal) => supervisor.kill(signal),
    stop,
    ...(recipe.isSlowToWarm && recipe.isPassive && handoverMember(instance, capture)),
    ...observerMember(instance),
    ...{ [SHARING]: true },
    // Safari has no such symbol.
    ...('asyncDispose' in Symbol && { [Symbol.asyncDispose]: stop }),
  } as Server;
}

function clockOf(instance: AnyInstance, inTurn: InTurn): ServerClock {
  const move = async (
    method: keyof ServerClock,
    read: () => (nowMs: number) => number,
  ): Promise<void> => {
    try {
      const choose = read();
      await inTurn(() => moveClock(instance.supervisor, instance.recipe, method, choose));
    } catch (error) {
      rethrowWithCode(error);
    }
  };
  return {
    set: (time) =>
      move('set', () => {
        const timeMs = readTime(time);
        return () => timeMs;
      }),
    advance: (ms) =>
      move('advance', () => {
        const stepMs = readDuration(ms);
        return (nowMs) => nowMs + stepMs;
      }),
  };
}

function faultsOf(instance: AnyInstance, inTurn: InTurn): ServerFaults {
  const { supervisor } = instance;
  const request = async (fault: ServerRequest): Promise<ServerAnswer> => {
    supervisor.touch();
    return await supervisor.inTime('the fault', supervisor.slot.request(fault));
  };
  const inject = (fault: ServerRequest): Promise<unknown> => inTurn(() => request(fault));
  return {
    async dropConnections() {
      await inject({ type: 'drop-connections' });
      // Clients in this thread see the reset before the caller goes on.
      await sleep(5);
    },
    async latency(ms) {
      try {
        await inject({
          type: 'latency',
          ms: between(0, MAX_LATENCY_MS)(new JsonValue(ms, ['ms'])),
        });
      } catch (error) {
        rethrowWithCode(error);
      }
    },
    crash: () => inTurn(() => instance.crash()),
    async fillDisk() {
      if (instance.hasHostDirectory) {
        const message = 'a directory of this machine cannot be filled; use a named disk or memory';
        throw Object.assign(new Error(message), { code: 'ENOTSUP' });
      }
      await inTurn(async () => {
        supervisor.isDiskFull = true;
        await request({ type: 'fill-disk', isFull: true });
      });
    },
    heal: () =>
      inTurn(async () => {
        await request({ type: 'latency', ms: 0 });
        const { isEnding } = await request({ type: 'fill-disk', isFull: false });
        const isStuck = supervisor.heal();
        if (isStuck || (isEnding === true && supervisor.isDiskFull)) await instance.crash();
        supervisor.isDiskFull = false;
      }),
  };
}
