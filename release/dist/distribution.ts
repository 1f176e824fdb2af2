/** The directory of a release: its packages, the sources that their licenses ask for, and SHA256SUMS. */
import { hash } from 'node:crypto';
import { appendFileSync, globSync, readFileSync, rmSync } from 'node:fs';
import { join, relative, basename } from 'node:path';
import type { Recipe } from '../../builder/ports/recipe.ts';
import { packPackage } from '../packages.ts';
import { writeSource } from '../servers/source.ts';

/** It starts without the files of an earlier run. */
export class Distribution {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    for (const file of globSync(['backtab-*.{tgz,tar}', 'SHA256SUMS'], { cwd: directory }))
      rmSync(join(directory, file));
  }

  /** Builds a package as {@link packPackage} does, and resolves to its tarball. */
  async add(name: string, prebuilt?: readonly Recipe[]): Promise<string> {
    const tarball = await packPackage(name, this.#directory, prebuilt);
    this.#list(tarball);
    const source = await writeSource(tarball);
    if (source !== undefined) this.#list(source);
    return tarball;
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
