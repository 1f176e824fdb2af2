/** Lets a script choose the moment at which `timeoutMs` passes. Import it before backtab, which keeps its timers. */
import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';

/** A day, which no other timer comes near. */
export const timeoutMs = 86_400_000;

const deadlines = new Map<NodeJS.Timeout, () => void>();
const { setTimeout: start, clearTimeout: stop } = timers;
const watched = {
  setTimeout(callback: () => void, ms = 0, ...args: []) {
    const timer = start(callback, ms, ...args);
    if (ms > timeoutMs / 2 && ms <= timeoutMs) deadlines.set(timer, callback);
    return timer;
  },
  clearTimeout(timer: NodeJS.Timeout) {
    deadlines.delete(timer);
    stop(timer);
  },
};
for (const owner of [timers, globalThis]) Object.assign(owner, watched);
syncBuiltinESMExports();

/** Lets {@link timeoutMs} pass for all that is waiting. */
export function expire(): void {
  for (const [timer, callback] of deadlines) {
    watched.clearTimeout(timer);
    callback();
  }
}

/** Checks that each call times out and leaves no node. The script's arguments can select some by name. */
export async function expectTimeouts(
  stages: Record<string, () => Promise<unknown>>,
): Promise<void> {
  const { network } = await import('backtab');
  const chosen = process.argv.slice(2);
  for (const [name, call] of Object.entries(stages)) {
    if (chosen.length > 0 && !chosen.includes(name)) continue;
    process.stderr.write(`${name}\n`);
    await assert.rejects(call(), { code: 'ETIMEDOUT' });
    assert.deepEqual(await network().inspect(), []);
    assert.equal(deadlines.size, 0);
  }
}
