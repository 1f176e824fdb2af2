/** Tells a browser's limit on the number of WebAssembly memories from a lack of memory. Both throw the same error. */

/** For one process of the browser, by a word of its user agent. */
const limits = [
  { word: 'Chrome/', browser: 'Chromium', memories: 125 },
  { word: 'Firefox/', browser: 'Firefox', memories: 999 },
];

/** Whether the engine has refused an allocation. Firefox has no class for that. */
export function isOutOfMemory(error: unknown): boolean {
  return error instanceof RangeError || /out of memory/i.test(String(error));
}

/** Explains the failure of an instantiation, if the limit is its cause. */
export function memoryLimitError(cause: unknown): Error | undefined {
  if (!isOutOfMemory(cause)) return undefined;
  const limit = limits.find(({ word }) => navigator.userAgent.includes(word));
  if (limit === undefined || allowsEmptyMemory()) return undefined;
  return new Error(
    `the page has no WebAssembly memory left, because ${limit.browser} allows it at most ${limit.memories} and each node needs one or more; stop other nodes, or run some in a separately opened tab`,
    { cause },
  );
}

/** An empty memory counts against the limit, but needs no RAM. */
function allowsEmptyMemory(): boolean {
  try {
    return new WebAssembly.Memory({ initial: 0, maximum: 0 }).buffer.byteLength === 0;
  } catch {
    return false;
  }
}
