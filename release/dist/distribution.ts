/** The directory of a release: its packages, the sources that their licenses ask for, and SHA256SUMS. */
import { hash } from 'node:crypto';
import { appendFileSync, copyFileSync, globSync, readFileSync, rmSync } from 'node:fs';
import { join, relative, basename } from 'node:path';
import { buildLimit } from '../../builder/ports/jobs.ts';
import type { Recipe } from '../../builder/ports/recipe.ts';
import { runTasks } from '../../builder/ports/schedule.ts';
import { packPackages, planPackages } from '../packages.ts';
import { writeSource } from '../servers/source.ts';

/** It starts without the files of an earlier run. */
export class Distribution {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    for (const file of globSync(['backtab-*.{tgz,tar}', 'SHA256SUMS', 'TESTED'], {
      cwd: directory,
    }))
      rmSync(join(directory, file));
  }

  /** Builds packages as {@link packPackages} does, and resolves to their tarballs. */
  async add(names: readonly string[], prebuilt?: readonly Recipe[]): Promise<string[]> {
    await runTasks(await planPackages(names, prebuilt), buildLimit());
    const tarballs = await packPackages(names, this.#directory, prebuilt);
    for (const tarball of tarballs) {
      this.#list(tarball);
      const source = await writeSource(tarball);
      if (source !== undefined) this.#list(source);
    }
    return tarballs;
  }

  /** Records that these files have passed all tests, which `make publish` requires. */
  markTested(): void {
    copyFileSync(join(this.#directory, 'SHA256SUMS'), join(this.#directory, 'TESTED'));
  }

  #list(path: string): void {
    const content = readFileSync(path);
    console.log(`${relative('.', path)} (${(content.length / 1e6).toFixed(1)} MB)`);
    appendFileSync(
      join(this.#directory, 'SHA256SUMS'),
      `${hash('sha256', content)}  ${basename(path)}\n`,
    );
  }
}
