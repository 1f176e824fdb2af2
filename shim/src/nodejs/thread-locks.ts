/**
 * The locks of one origin, shared with its worker threads over message ports. Node's own
 * `navigator.locks` does not do: it is missing before version 24.5, and it spans the process, in which
 * a test runner may run several origins.
 */
import type { MessagePort } from 'node:worker_threads';
import type { LockHolder, MemoryLocks } from '../host/locks.ts';

/** `id` identifies the request in its answer. */
type Request = { readonly holder: number } & (
  | {
      readonly type: 'acquire';
      readonly id: number;
      readonly name: string;
      readonly waitMs: number;
    }
  | { readonly type: 'query' | 'watch'; readonly id: number; readonly name: string }
  | { readonly type: 'unwatch'; readonly id: number }
  | { readonly type: 'release'; readonly name: string }
  | { readonly type: 'release-all' }
);

interface Answer {
  readonly id: number;
  readonly result?: unknown;
}

/** Answers a worker's requests. Returns a function that releases all the worker's locks. */
export function serveLocks(locks: MemoryLocks, port: MessagePort): () => void {
  const holders = new Map<number, LockHolder>();
  const watches = new Map<number, () => void>();
  const answer = (id: number, result?: unknown): void =>
    port.postMessage({ id, result } satisfies Answer);
  const observer = locks.holder();
  const serve = (request: Request): void => {
    switch (request.type) {
      case 'acquire': {
        const holder = holders.get(request.holder) ?? locks.holder();
        holders.set(request.holder, holder);
        void holder.acquire(request.name, request.waitMs).then((held) => answer(request.id, held));
        break;
      }
      case 'query':
        void observer.query(request.name).then((names) => answer(request.id, names));
        break;
      case 'watch': {
        const gone = (): void => {
          watches.delete(request.id);
          answer(request.id);
        };
        watches.set(request.id, observer.watch(request.name, gone));
        break;
      }
      case 'unwatch':
        watches.get(request.id)?.();
        watches.delete(request.id);
        break;
      case 'release':
        holders.get(request.holder)?.release(request.name);
        break;
      case 'release-all':
        holders.get(request.holder)?.releaseAll();
        break;
    }
  };
  port.on('message', serve);
  return () => {
    port.off('message', serve).close();
    for (const unwatch of watches.values()) unwatch();
    for (const holder of holders.values()) holder.releaseAll();
  };
}

/** The worker's side of {@link serveLocks}. Returns a function that creates holders. */
export function locksOver(port: MessagePort): () => LockHolder {
  const pending = new Map<number, (result: never) => void>();
  let lastId = 0;
  const send = (request: Request): void => port.postMessage(request);
  const expect = (settle: (result: never) => void): number => {
    pending.set(++lastId, settle);
    return lastId;
  };
  port.on('message', ({ id, result }: Answer) => {
    const settle = pending.get(id);
    pending.delete(id);
    // cast: each type of request has one type of result.
    settle?.(result as never);
  });
  return () => {
    const holder = ++lastId;
    return {
      acquire: (name, waitMs) =>
        new Promise((resolve) =>
          send({ type: 'acquire', holder, id: expect(resolve), name, waitMs }),
        ),
      release: (name) => send({ type: 'release', holder, name }),
      releaseAll: () => send({ type: 'release-all', holder }),
      query: (name) =>
        new Promise((resolve) => send({ type: 'query', holder, id: expect(resolve), name })),
      watch(name, gone) {
        const id = expect(() => gone());
        send({ type: 'watch', holder, id, name });
        return () => {
          if (pending.delete(id)) send({ type: 'unwatch', holder, id });
        };
      },
    };
  };
}
