/**
 * Lets the signal of `pipeTo` interrupt a socket's blocked write. A pipe waits for its writes before it aborts its
 * destination, and tells the destination nothing meanwhile. So only a wrapper of `pipeTo` can see the signal.
 */

const interrupts = new WeakMap<WritableStream, AbortController>();

// oxlint-disable-next-line eslint-js/no-restricted-syntax -- a thread has one prototype
let isWrapped = false;

/** Aborts `controller` with each signal of a pipe into `writable`. Other pipes are unchanged. */
export function followPipes(writable: WritableStream, controller: AbortController): void {
  interrupts.set(writable, controller);
  if (isWrapped) return;
  isWrapped = true;
  const original: ReadableStream['pipeTo'] = Reflect.get(ReadableStream.prototype, 'pipeTo');
  function pipeTo(
    this: ReadableStream,
    to: WritableStream,
    options?: StreamPipeOptions,
  ): Promise<void> {
    const interrupt = interrupts.get(to);
    const signal = interrupt && !options?.preventAbort ? options?.signal : undefined;
    if (!(signal instanceof AbortSignal)) return original.call(this, to, options);
    const abort = (): void => interrupt?.abort(signal.reason);
    signal.addEventListener('abort', abort);
    return original.call(this, to, options).finally(() => {
      signal.removeEventListener('abort', abort);
      // After a failed write, Node.js omits this.
      if (interrupt?.signal.aborted && !options?.preventCancel)
        this.cancel(signal.reason).catch(() => undefined);
    });
  }
  // The prototype may be frozen.
  Reflect.set(ReadableStream.prototype, 'pipeTo', pipeTo);
}
