/** Settles as the promise does, unless the signal is aborted first. */
export async function abortable<T>(
  promise: Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T> {
  if (signal === undefined) return promise;
  // Whatever becomes of the promise then is of no interest.
  promise.catch(() => undefined);
  signal.throwIfAborted();
  let abort = (): void => undefined;
  // Without Promise.withResolvers: `backtab join` runs this in Node.js 20.
  const aborted = new Promise<void>((resolve) => (abort = resolve)).then((): never => {
    throw signal.reason;
  });
  signal.addEventListener('abort', abort);
  try {
    return await Promise.race([aborted, promise]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
