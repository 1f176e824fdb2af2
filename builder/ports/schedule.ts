/** Runs tasks concurrently, each after those that it needs, and the critical path first. */

/** A part of a build. */
export interface Task {
  readonly needs?: readonly Task[];
  /** An estimate of its CPU time, which decides only the order. */
  readonly seconds?: number;
  /** @param signal - aborts when another task has failed */
  run(signal: AbortSignal): Promise<unknown>;
}

/** Sorts tasks by the longest chain that begins with each. */
function byUrgency(tasks: readonly Task[]): Task[] {
  const chains = new Map<Task, number>();
  const chainOf = (task: Task): number => {
    const known = chains.get(task);
    if (known !== undefined) return known;
    const later = tasks.filter(({ needs }) => needs?.includes(task)).map(chainOf);
    const seconds = (task.seconds ?? 0) + Math.max(0, ...later);
    chains.set(task, seconds);
    return seconds;
  };
  return tasks.toSorted((a, b) => chainOf(b) - chainOf(a));
}

/** Runs at most `limit` tasks at a time. The first failure aborts the others, and is thrown immediately. */
export async function runTasks(tasks: readonly Task[], limit: number): Promise<void> {
  const unfinished = new Set(byUrgency(tasks));
  const running = new Map<Task, Promise<Task>>();
  const abort = new AbortController();
  try {
    while (unfinished.size > 0) {
      const ready = [...unfinished].filter(
        (task) => !running.has(task) && !task.needs?.some((each) => unfinished.has(each)),
      );
      for (const task of ready.slice(0, limit - running.size)) {
        const result = task.run(abort.signal).then(() => task);
        running.set(task, result);
      }
      const finished = await Promise.race(running.values());
      running.delete(finished);
      unfinished.delete(finished);
    }
  } catch (error) {
    abort.abort();
    throw error;
  }
}
