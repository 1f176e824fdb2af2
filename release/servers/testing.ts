/** Projects that use the servers' packages as they are built now, for tests and benchmarks. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ports } from '../../builder/gallery.ts';
import { root, stageCode } from './stage.ts';

/** A temporary project, whose `backtab` is this checkout. */
export class ServerProject implements Disposable {
  readonly directory = mkdtempSync(join(tmpdir(), 'backtab-servers-'));

  constructor() {
    mkdirSync(join(this.directory, 'node_modules'));
    symlinkSync(root, join(this.directory, 'node_modules/backtab'));
    writeFileSync(join(this.directory, 'package.json'), '{"type": "module"}');
  }

  /** Builds and installs a server. Resolves to the package's directory. */
  async install(name: string): Promise<string> {
    const directory = join(this.directory, 'node_modules/@backtab', name);
    await stageCode(ports.recipes.get(name), directory);
    return directory;
  }

  /** Installs a server and imports it. The caller states the type, which is that of the port's server.ts. */
  async load<Module>(name: string): Promise<Module> {
    const entry = join(await this.install(name), 'node.js');
    // cast: it is the bundle of that source.
    return (await import(pathToFileURL(entry).href)) as Module;
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true });
  }
}
