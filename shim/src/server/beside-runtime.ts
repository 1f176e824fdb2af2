/** Part of each server package's `index.js`, for pages whose import map names only `backtab`. */
import { fetchFile, importFailure } from '../hosting.ts';
import { OR_RELOAD } from '../page/reload-hint.ts';

function mapped(specifier: string): string | undefined {
  try {
    return import.meta.resolve(specifier);
  } catch {
    return undefined;
  }
}

async function load(url: string): Promise<unknown> {
  try {
    return await import(url);
  } catch (cause) {
    const remedy = `serve it next to the runtime's index.js, or name it in the import map, ${OR_RELOAD}`;
    throw await importFailure('server.js, the module backtab/server', remedy, cause, url);
  }
}

/** Resolves to the module `backtab/server`. */
export async function importServerModule(): Promise<unknown> {
  const [named, runtime] = ['backtab/server', 'backtab'].map(mapped);
  if (named !== undefined) return await load(named);
  if (runtime === undefined) {
    // cast: `<backtab-prompt>` sets it, since its page needs no import map.
    const provided = Reflect.get(globalThis, Symbol.for('backtab.server')) as
      | (() => Promise<unknown>)
      | undefined;
    if (provided !== undefined) return await provided();
    throw new Error(
      'cannot find the runtime: add "backtab" to the import map of the page, with the URL of its shim/dist/index.js',
    );
  }
  try {
    return await load(new URL('server.js', runtime).href);
  } catch (error) {
    // A CDN may redirect a package's short address to its entry, in another directory.
    const found = await fetchFile(runtime).catch(() => undefined);
    if (found?.response.redirected !== true) throw error;
    return await load(new URL('server.js', found.response.url).href);
  }
}
