/** Timing that needs nothing of Node.js, so that it runs in a page too. */

/** Milliseconds. */
export async function timed(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

/** The middle one of so many measurements. */
export async function median(count: number, measure: () => Promise<number>): Promise<number> {
  const values: number[] = [];
  while (values.length < count) values.push(await measure());
  return values.sort((a, b) => a - b)[count >> 1] ?? NaN;
}
