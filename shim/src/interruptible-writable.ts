/**
 * A `WritableStream` whose blocked write can be interrupted. A stream calls its sink's `abort` only after the write
 * in flight, and a pipe waits for that write without telling the stream of its own signal. Only a wrapper of
 * `pipeTo` can see that signal.
 */

/** What interrupts the writes to one stream. */
interface Interrupt {
  controller: AbortController;
}

type Interrupts = WeakMap<WritableStream, Interrupt>;

/** Copies of this module share one wrapper. Jest loads a copy for each test file, which a wrapper would retain. */
const shared = Symbol.for('backtab.pipes.1');

export interface InterruptibleSink {
  /** @param signal - aborts with the stream, and with a pipe into it */
  write(chunk: Uint8Array, signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
  abort(reason: unknown): Promise<void> | void;
}

export function interruptibleWritable(sink: InterruptibleSink): WritableStream<Uint8Array> {
  const interrupt = { controller: new AbortController() };
  const writable = new WritableStream<Uint8Array>({
    start: ({ signal }) =>
      signal.addEventListener('abort', () => interrupt.controller.abort(signal.reason)),
    write: (chunk) => sink.write(chunk, interrupt.controller.signal),
    close: () => sink.close(),
    abort: (reason) => sink.abort(reason),
  });
  // cast: only `wrapPipeTo` sets this property.
  const interrupts = Reflect.get(ReadableStream.prototype, shared) as Interrupts | undefined;
  (interrupts ?? wrapPipeTo()).set(writable, interrupt);
  return writable;
}

/** Pipes into streams that the result lacks are unchanged. A frozen prototype stays as it is. */
function wrapPipeTo(): Interrupts {
  const interrupts: Interrupts = new WeakMap();
  const original: ReadableStream['pipeTo'] = Reflect.get(ReadableStream.prototype, 'pipeTo');
  function pipeTo(
    this: ReadableStream,
    to: WritableStream,
    options?: StreamPipeOptions,
  ): Promise<void> {
    const interrupt = interrupts.get(to);
    if (interrupt === undefined || this.locked || to.locked || options?.preventAbort)
      return original.call(this, to, options);
    const signal = options?.signal;
    // The signals of jsdom are no instances of Node.js's class.
    if (typeof signal?.addEventListener !== 'function') return original.call(this, to, options);
    const abort = (): void => interrupt.controller.abort(signal.reason);
    signal.addEventListener('abort', abort);
    return original.call(this, to, options).finally(() => {
      signal.removeEventListener('abort', abort);
      if (!interrupt.controller.signal.aborted) return;
      // A pipe that was finishing anyway leaves the stream usable.
      interrupt.controller = new AbortController();
      // After a failed write, Node.js omits this.
      if (!options?.preventCancel) this.cancel(signal.reason).catch(() => undefined);
    });
  }
  if (Reflect.defineProperty(ReadableStream.prototype, shared, { value: interrupts }))
    Reflect.set(ReadableStream.prototype, 'pipeTo', pipeTo);
  return interrupts;
}
