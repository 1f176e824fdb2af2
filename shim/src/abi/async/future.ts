import { Channel } from './channel.ts';

const nothingToWithdraw = (): void => undefined;

/**
 * The readable end of a `future<T>`, as the host sees it. A host function that gets one must read it,
 * drop it or hand it to a guest.
 */
export class Future<T> extends Channel {
  protected override readonly isSingle = true;

  /**
   * A future that the host resolves. A rejection is a defect of the host, and traps the reader.
   *
   * @param onDropped - called if the reader drops its end without having read the value
   */
  static of<T>(value: T | Promise<T>, onDropped?: () => void): Future<T> {
    const { future, resolve, reject } = Future.withResolvers<T>(onDropped);
    if (value instanceof Promise) value.then(resolve, reject);
    else resolve(value);
    return future;
  }

  /** Like {@link Future.of}, for a value that has to be readable in the very step that produces it. */
  static withResolvers<T>(onDropped?: () => void): {
    readonly future: Future<T>;
    readonly resolve: (value: T) => void;
    readonly reject: (error: unknown) => void;
  } {
    let outcome: (() => T) | undefined;
    let watcher: (() => void) | undefined;
    let isRead = false;
    const settle = (settled: () => T): void => {
      outcome ??= settled;
      watcher?.();
      watcher = undefined;
    };
    const future = new Future<T>();
    future.attachSource({
      ready: () => outcome !== undefined,
      watch(callback) {
        watcher = callback;
        return nothingToWithdraw;
      },
      read(_, target) {
        if (isRead || outcome === undefined) return false;
        isRead = true;
        target.put([outcome()]);
        return true;
      },
      close() {
        if (!isRead) onDropped?.();
      },
    });
    return {
      future,
      resolve: (value) => settle(() => value),
      reject: (error) =>
        settle(() => {
          throw error;
        }),
    };
  }

  /** Waits for the value. Rejects if the writer's program ends first, or after `drop()`. */
  read(): Promise<T> {
    return new Promise((resolve, reject) => {
      this.attachSink({
        ready: () => true,
        watch: () => nothingToWithdraw,
        room: () => 1,
        write([value]) {
          // cast: the channel has this element type.
          resolve(value as T);
          return true;
        },
        close: () => reject(new Error('a future was dropped before it had a value')),
      });
    });
  }
}
