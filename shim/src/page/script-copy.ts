/** Copies the worker's modules to `blob:` URLs. */
import { fetchFile } from '../hosting.ts';
import { layerUrls } from './layer-urls.ts';

/** A relative import. Its groups are what precedes the path, the path, and the name of a layer. */
const IMPORT = /(\b(?:from|import)\s*\(?\s*)["'`](\.\.?\/(?:wasi-([a-z\d]+))?[^"'`$\s]*\.js)["'`]/g;

/** The `blob:` URLs of a worker's script and of its layers. */
export interface ScriptCopy {
  readonly url: string;
  readonly layers: readonly string[];
  revoke(): void;
}

/**
 * Copies a script with these layers, and with its static imports, which esbuild's code splitting makes. A `blob:` URL
 * is no base for relative imports, so those become absolute.
 *
 * @param prelude - Code that is to run first.
 * @throws Error if a file is missing.
 */
export async function copyScript(
  script: string,
  layerNames: readonly string[],
  prelude: string,
  signal: AbortSignal,
): Promise<ScriptCopy> {
  const copies = new Map<string, string>();
  const begun = new Set<string>();
  const layers = new Set<string>();
  const revoke = (): void => copies.forEach((url) => URL.revokeObjectURL(url));

  async function copyLayer(name: string, beside: string): Promise<string> {
    // As in `importLayer`: a bundler may have renamed the file, or a site may have copied the worker alone.
    const file = `/wasi-${name}.js`;
    const ofPage = new Map(Object.entries(layerUrls())).get(name) ?? beside;
    const isRenamed = beside.endsWith(file) && !ofPage.endsWith(file);
    const url = await (isRenamed ? copy(ofPage) : copy(beside).catch(() => copy(ofPage)));
    layers.add(url);
    return url;
  }

  async function copy(url: string, start = ''): Promise<string> {
    const known = copies.get(url);
    if (known !== undefined) return known;
    if (begun.has(url)) throw new Error('the modules import each other');
    begun.add(url);
    const code = new TextDecoder().decode((await fetchFile(url, signal)).bytes);
    const targets = new Map<string, string>();
    for (const [, before = '', path = '', layer = ''] of code.matchAll(IMPORT)) {
      const beside = new URL(path, url).href;
      if (!before.includes('(')) targets.set(path, await copy(beside));
      else if (layerNames.includes(layer)) targets.set(path, await copyLayer(layer, beside));
      else targets.set(path, beside);
    }
    const linked = code.replaceAll(
      IMPORT,
      (_, before: string, path: string) => before + JSON.stringify(targets.get(path)),
    );
    const copied = URL.createObjectURL(new Blob([start, linked], { type: 'text/javascript' }));
    copies.set(url, copied);
    signal.throwIfAborted();
    return copied;
  }

  try {
    return { url: await copy(script, prelude), layers: [...layers], revoke };
  } catch (error) {
    revoke();
    throw error;
  }
}
