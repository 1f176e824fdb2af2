/**
 * Maps items with at most `most` calls in flight. After a failure it starts no more, waits for the
 * others, and throws the error of the earliest item.
 */
export async function mapConcurrently<T, R>(
  items: readonly T[],
  most: number,
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  const waiting = [...items];
  const results: Promise<R>[] = [];
  async function drain(): Promise<void> {
    for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) {
      const result = work(item);
      results.push(result);
      await result.catch(() => waiting.splice(0));
    }
  }
  await Promise.all(Array.from({ length: most }, drain));
  return Promise.all(results);
}
