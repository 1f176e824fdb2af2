/** What the steps of `make dist` share. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { root, toolchain } from '../../builder/checkout.ts';

export { root, toolchain };

/** A package.json. */
export type Manifest = Record<string, unknown> & { name: string; version: string };

export function readManifest(directory: string): Manifest {
  // cast: npm refuses a package without these two.
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as Manifest;
}

export function writeManifest(directory: string, manifest: Manifest): void {
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

/** The files below a directory, relative to it and sorted. */
export function filesBelow(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .sort();
}

/** Copies a file's content and whether it is executable, and creates its directory. */
export function copyFile(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  writeFileSync(to, readFileSync(from), { mode: statSync(from).mode & 0o100 ? 0o755 : 0o644 });
}

/** A hash of the names and contents of the files below some directories. */
export function digestOf(...directories: string[]): string {
  const hash = createHash('sha256');
  for (const directory of directories) {
    for (const file of filesBelow(directory)) {
      const content = readFileSync(join(directory, file));
      hash.update(`${file}\0${content.length}\0`).update(content);
    }
  }
  return hash.digest('hex');
}
