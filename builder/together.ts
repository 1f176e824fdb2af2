/** Like `Promise.all`, but waits for all even after a failure, and then throws the first in their order. */
export async function together<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises);
  return await Promise.all(promises);
}
