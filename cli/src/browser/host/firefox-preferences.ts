import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

/** The files that puppeteer has made in each profile, and removes when its Firefox has ended. */
const temporaryFiles = new Map<string, string[]>();

/** They stay for longer only if that Firefox still runs, which the next one then reports. */
const LIMIT_MS = 10_000;

/**
 * Call this before Firefox starts. Puppeteer restores a profile's preferences some time after a Firefox was
 * killed, and has no promise for that. It could then delete those of the next start.
 */
export async function awaitRestoredPreferences(directory: string): Promise<void> {
  const deadline = performance.now() + LIMIT_MS;
  const earlier = temporaryFiles.get(directory) ?? [];
  while (earlier.some((file) => existsSync(file)) && performance.now() < deadline) await delay(5);
  const user = join(directory, 'user.js');
  const backup = join(directory, 'prefs.js.puppeteer');
  temporaryFiles.set(directory, [backup, existsSync(user) ? `${user}.puppeteer` : user]);
}
