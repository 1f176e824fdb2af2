/**
 * Finds an application's bundle in the store by the checkout's sources. The bundle's own key covers the packed
 * servers, and the demo has neither the time nor the npm packages to pack them.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { digest, digestOfPath } from '../builder/digest.ts';
import { openStore } from '../builder/store.ts';

const sources =
  'builder cli ports release sdk shim/src shim/generate package.json package-lock.json'.split(' ');

const NOT_A_SOURCE = /^generated\/|(^|\/)(node_modules|__pycache__|target)\/|\.(md|test\.ts)$/;

/** A digest of all that the applications are made from. */
export function sourcesKey(root: string): string {
  return digest(...sources.map((path) => digestOfPath(join(root, path), NOT_A_SOURCE)));
}

/** The file with the {@link sourcesKey} of the bundle that is in the checkout. */
export const stampOf = (root: string, name: string): string =>
  join(root, 'build/applications', `${name}.sources`);

/** Notes that these sources have led to the entry `key` of the store's `applications`. */
export async function recordBundle(name: string, ofSources: string, key: string): Promise<void> {
  await openStore().entry('bundles', `${name}-${ofSources}`, (draft) =>
    writeFileSync(join(draft, 'key'), key),
  );
}

/** Returns the directory of an application's site, if the store has one for these sources. */
export function findBundle(name: string, ofSources: string): string | undefined {
  const note = openStore().find('bundles', `${name}-${ofSources}`);
  const project = note && openStore().find('applications', readFileSync(join(note, 'key'), 'utf8'));
  return project && join(project, 'site');
}
