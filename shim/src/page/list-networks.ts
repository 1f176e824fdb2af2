import { isName, resourceName } from '../net/directory/directory.ts';
import { platform } from './platform.ts';

/** The names of the networks that have a node in any tab of this origin, in alphabetical order. */
export async function listNetworks(): Promise<string[]> {
  const prefix = `${resourceName('host')}/`;
  const locks = await platform.host.locks().query(prefix);
  const names = locks.map((lock) => lock.slice(prefix.length).split('/', 1)[0] ?? '');
  return [...new Set(names)].filter(isName).sort();
}
