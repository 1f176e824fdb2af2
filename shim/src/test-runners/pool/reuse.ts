/**
 * The option `reuse`. The servers that have it share one entry, because a server's `migrate` may write to the others.
 * An entry is one file, so that a run sees all of it or none.
 */
import { existsSync, readFileSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { isForeign } from '../../common/package-name.ts';
import { readCacheFile, writeCacheFile } from '../../nodejs/cache-files.ts';
import { cacheDirectory } from '../../nodejs/home.ts';
import type { Snapshot } from '../../server/index.ts';
import { decodeSnapshot } from '../../server/snapshot-file.ts';
import { snapshotOf } from '../../server/snapshot.ts';
import { messageOf } from '../../thrown.ts';
import type { Caller } from '../caller.ts';
import type { ServerPlan } from '../configuration.ts';
import { loadedModules } from '../loaded-modules.ts';
import { privateDirectory } from '../protocol.ts';
import { notify, recordWarnings } from './notices.ts';
import { digestOf, NotReusable, reuseKey, type Keyed } from './reuse-key.ts';
import type { Template } from './template.ts';

const CACHE = 'test-databases';

/** The user's modules that have made the data. The key lacks them, because only a migration shows which they are. */
export interface Modules {
  readonly paths: readonly string[];
  readonly digest: string;
  /** False if one was written during the migration, which may have loaded its earlier text. */
  readonly isSettled: boolean;
}

/** Whether a migration would now load the same code. */
export const areCurrent = ({ paths, digest, isSettled }: Modules): boolean =>
  isSettled && digestOf(paths) === digest;

interface Entry {
  readonly key: string;
  readonly modules: Modules;
  readonly madeAt: string;
  /** Those of the migrations, which a later run repeats. */
  readonly warnings: readonly string[];
  readonly snapshots: readonly (readonly [name: string, file: Uint8Array])[];
}

/** For each server, those that its `migrate` has connected to. */
export type Reach = ReadonlyMap<ServerPlan, readonly ServerPlan[]>;

/** One application of a configuration's migrations. No problem of the cache fails it. */
export class Reuse {
  /** The migrated data of an earlier run, by the server's name. */
  readonly found = new Map<string, Snapshot>();
  /** Those of the data that was found or saved. */
  modules: Modules | undefined;
  readonly #all: readonly Keyed[];
  readonly #key: () => string;
  readonly #openedAtMs = Date.now();
  /** The files in which the processes of functions list their modules. */
  readonly #moduleLists: string[] = [];
  /** The digest that the modules of an unusable entry had before this migration. */
  #digestBefore: string | undefined;
  /** Exists while data is being made that is to be kept. */
  #making: { readonly key: string; readonly endRecording: () => string[] } | undefined;

  private constructor(all: readonly Keyed[], key: () => string) {
    this.#all = all;
    this.#key = key;
  }

  /** Looks for an entry. {@link close} must follow. */
  static async open(all: readonly Keyed[], root: string, caller?: Caller): Promise<Reuse> {
    const reuse = new Reuse(all, () => reuseKey(all, root, caller));
    if (!all.some(({ plan }) => plan.reuse)) return reuse;
    try {
      const key = reuse.#key();
      if (!(await reuse.#load(key))) reuse.#making = { key, endRecording: recordWarnings() };
    } catch (error) {
      reuse.#refuse(error);
    }
    return reuse;
  }

  /** Returns the file in which a server's function in `migrate` has to list its modules, if they matter. */
  expectModules({ reuse, migrate }: ServerPlan, directory: string): string | undefined {
    if (this.#making === undefined || !reuse || typeof migrate !== 'object') return undefined;
    this.#moduleLists.push(join(directory, `modules-${crypto.randomUUID()}.json`));
    return this.#moduleLists.at(-1);
  }

  /** Keeps the data that has just been migrated, unless it was found. */
  async save(templates: () => Promise<Template[]> | Template[], reach: Reach): Promise<void> {
    if (this.#making === undefined) return;
    const { key, endRecording } = this.#making;
    const warnings = endRecording();
    try {
      const modules = (this.modules = this.#loadedModules());
      checkReach(reach);
      const snapshots: [string, Uint8Array][] = [];
      for (const { plan, source } of modules.isSettled ? await templates() : [])
        if (plan.reuse) snapshots.push([plan.name, await (await source.complete()).bytes()]);
      if (this.#key() !== key)
        throw new NotReusable(
          'files have changed during the migration; let watch name none that migrate writes',
        );
      const madeAt = new Date().toISOString();
      const entry: Entry = { key, modules, madeAt, warnings, snapshots };
      // An entry without data still tells the next run which modules to compare.
      writeCacheFile(fileOf(key), () => serialize(entry));
      if (!modules.isSettled)
        throw new NotReusable(
          'a module has changed during the migration; run again, and let migrate generate the same text each time',
        );
    } catch (error) {
      this.#refuse(error);
    }
  }

  close(): void {
    this.#making?.endRecording();
    this.#making = undefined;
  }

  /** @throws NotReusable */
  #loadedModules(): Modules {
    if (!this.#moduleLists.every((file) => existsSync(file)))
      throw new NotReusable('the modules of the function migrate are not known; make it a command');
    // cast: migrate-process.ts has written it.
    const listed = this.#moduleLists.flatMap(
      (file) => JSON.parse(readFileSync(file, 'utf8')) as string[],
    );
    const hasOwnServer = this.#all.some(({ plan }) => plan.reuse && isForeign(plan.name));
    const imported = hasOwnServer ? loadedModules() : [];
    const paths = [...new Set([...listed, ...imported])];
    const digest = digestOf(paths);
    const isNewer = (path: string, timeMs: number): boolean => statSync(path).ctimeMs > timeMs;
    // This process cannot load a module again.
    if (imported.some((path) => isNewer(path, performance.timeOrigin)))
      throw new NotReusable('a module of the server has changed since it was loaded; run again');
    // A function may generate what it imports, with the same text as before.
    const isSettled =
      digest === this.#digestBefore || !listed.some((path) => isNewer(path, this.#openedAtMs));
    return { paths, digest, isSettled };
  }

  /** Resolves to false if the entry is missing, damaged or outdated. */
  async #load(key: string): Promise<boolean> {
    const file = fileOf(key);
    const bytes = readCacheFile(file);
    if (bytes === undefined) return false;
    let entry: Entry;
    try {
      // cast: `save` has written it.
      entry = deserialize(bytes) as Entry;
      if (entry.key !== key) return false;
      if (!areCurrent(entry.modules)) {
        this.#digestBefore = digestOf(entry.modules.paths);
        return false;
      }
      for (const [name, each] of entry.snapshots)
        this.found.set(name, snapshotOf(await decodeSnapshot(each, file)));
    } catch {
      this.found.clear();
      return false;
    }
    this.modules = entry.modules;
    try {
      // The oldest files are removed first.
      utimesSync(file, new Date(), new Date());
    } catch {
      // The cache may be read-only.
    }
    for (const warning of entry.warnings) console.warn(warning);
    notify(
      `${this.#names}: reused the data that was migrated at ${entry.madeAt.replace(/\.\d+/, '')}`,
    );
    return true;
  }

  #refuse(error: unknown): void {
    const remedy =
      error instanceof NotReusable ? '' : '; correct that, or leave out the option reuse';
    notify(`${this.#names}: the migrated data is not kept, because ${messageOf(error)}${remedy}`);
  }

  get #names(): string {
    return this.#all.flatMap(({ plan }) => (plan.reuse ? plan.name : [])).join(', ');
  }
}

const fileOf = (key: string): string =>
  join(cacheDirectory(CACHE) ?? join(privateDirectory(), CACHE), key);

/** @throws NotReusable if leaving out the migrations of the servers with `reuse` would change what the others get */
function checkReach(reach: Reach): void {
  for (const [own, reached] of reach) {
    if (own.reuse && reached.length === 0)
      throw new NotReusable('migrate has reached no test server; correct its variables');
    const other = reached.find(({ reuse }) => Boolean(reuse) !== Boolean(own.reuse));
    if (other !== undefined)
      throw new NotReusable(
        `migrate of ${own.name} also connects to ${other.name}; set reuse for both`,
      );
  }
}
