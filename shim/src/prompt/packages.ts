/** Finds a server package for an element, also in a page without an import map. */
import { specifierOf } from '../common/package-name.ts';
import { importFailure, scriptProblem } from '../hosting.ts';
import type { PromptSession, Server } from '../server/index.ts';
import { asPackage, load } from '../stack/packages.ts';
import { messageOf } from '../thrown.ts';
import type { Settings } from './settings.ts';

/** What an element uses of a package. */
export interface PromptPackage {
  start(options: object): Promise<Server>;
  readonly prompt?: (session: PromptSession<object>) => Promise<unknown>;
}

/** This module's place in `node_modules` or on a CDN: the directory of all packages, and the version. */
const OWN_PLACE = /^(https?:.*\/)backtab(@[^/]+)?\/(?:shim\/)?(?:dist\/)?[^/]*$/;

/** The number of failed imports, by URL. A browser remembers a failure, so the next attempt needs another URL. */
const failures = new Map<string, number>();

/** @throws Error with the cause and the remedy. */
export async function importPackage(server: string, own: Settings['load']): Promise<PromptPackage> {
  const module = await (own?.().catch(async (cause: unknown) => {
    throw await importFailure(server, 'check the connection, and reload the page', cause);
  }) ?? importUnregistered(server));
  // cast: its servers are those of `backtab/server`.
  return asPackage(module, server) as PromptPackage;
}

async function importUnregistered(server: string): Promise<unknown> {
  // A package looks here if no import map names the runtime; see server/beside-runtime.ts.
  Reflect.set(globalThis, Symbol.for('backtab.server'), () => import('../server/index.ts'));
  if (/^[^@].*\/|^\/|\.m?js$/.test(server)) {
    const url = new URL(server, document.baseURI);
    if (!/\.m?js$/.test(url.pathname)) url.pathname = url.pathname.replace(/\/?$/, '/index.js');
    return await importUrl(url.href);
  }
  const specifier = specifierOf(server);
  return await load(specifier).catch((cause: unknown) => {
    const [, packages, version = ''] = OWN_PLACE.exec(import.meta.url) ?? [];
    const suffix = /^@backtab\/[^@]*$/.test(specifier) ? version : '';
    if (packages !== undefined) return importUrl(`${packages}${specifier}${suffix}/index.js`);
    throw new Error(
      `cannot find ${specifier}; set the attribute server to the URL of its index.js, or under a bundler call registerServer`,
      { cause },
    );
  });
}

async function importUrl(url: string): Promise<unknown> {
  const count = failures.get(url) ?? 0;
  try {
    return await load(count === 0 ? url : `${url}#${count}`);
  } catch (cause) {
    failures.set(url, count + 1);
    const reason = (await scriptProblem(url)) ?? messageOf(cause);
    const advice = /specifier|module name/i.test(reason)
      ? 'this package needs an import map for "backtab" and "backtab/server"'
      : 'check the connection, the attribute server, and that the package is served there';
    throw new Error(`cannot load ${url} (${reason}); ${advice}`, { cause });
  }
}
