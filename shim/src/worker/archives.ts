import type { ArchiveOptions } from '../disk/archive/open-archive.ts';
import type { Source } from '../disk/archive/source.ts';
import type { Disk } from '../disk/index.ts';
import { every } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { readRelayed, RELAY_PROTOCOL } from '../relay.ts';
import { fetchUrl, nameOfUrl } from '../urls.ts';
import { loadLayer } from '../wasi/layers.ts';

/** How long mounting may take before the page is told, in ms; then it is told as often. */
const NOTICEABLE_MS = 500;

/** What mounting an archive needs from its node. */
export interface ArchiveParts {
  readonly host: Host;
  readonly cacheSize: number | undefined;
  /** Opens a `file:` URL, where that is possible. */
  readonly openFile: ((url: string, signal: AbortSignal) => Source) | undefined;
  /** Tells of the node's end. */
  readonly signal: AbortSignal;
  readonly progress: (message: string) => void;
  readonly warn: (message: string) => void;
  readonly onidentity?: ArchiveOptions['onidentity'];
}

/** A larger archive is not downloaded ahead, since its program may read little of it. In bytes. */
const LARGEST_KEPT = 4 << 20;

// oxlint-disable-next-line eslint-js/no-restricted-syntax -- they belong to the worker, like its programs
const kept = new Map<string, Blob>();

/** Downloads a small archive and the code that mounts it, for a later node of this worker. */
export async function keepArchive(host: Host, url: string): Promise<void> {
  const [response] = await Promise.all([fetchUrl(url), loadLayer(host, 'archive')]);
  const { ok, headers, body } = response;
  const isWanted = ok && !/html/.test(headers.get('content-type') ?? '');
  if (!isWanted || Number(headers.get('content-length')) > LARGEST_KEPT)
    return await body?.cancel();
  // The header may be missing, or give the length after compression.
  const reader = body?.getReader();
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  for (let size = 0; size <= LARGEST_KEPT;) {
    const chunk = (await reader?.read())?.value;
    if (chunk === undefined) return void kept.set(url, new Blob(chunks));
    chunks.push(chunk);
    size += chunk.length;
  }
  await reader?.cancel();
}

/** Mounts the image or tar archive at an absolute URL. */
export async function mountArchive(url: string, parts: ArchiveParts): Promise<Disk> {
  const { HttpSource, openArchive, openBlocks } = await loadLayer(parts.host, 'archive');
  const { host, cacheSize, openFile, signal, progress, warn, onidentity } = parts;
  const name = nameOfUrl(url);
  const options = { name, cacheSize, onidentity, warn: (text: string) => warn(`backtab: ${text}`) };
  if (url.startsWith(RELAY_PROTOCOL))
    return await openBlocks(host, url, (file) => readRelayed(new URL(file, url), signal), options);
  let received = 0;
  const source =
    openFile && url.startsWith('file:')
      ? openFile(url, signal)
      : new HttpSource(host, url, {
          signal,
          copy: kept.get(url),
          onprogress: (bytes) => void (received = bytes),
        });
  const stopNotices = every(host, NOTICEABLE_MS, () => {
    progress(`reading ${name}: ${(received / 2 ** 20).toFixed(1)} MiB`);
  });
  try {
    return await openArchive(host, source, options);
  } finally {
    stopNotices();
  }
}
