/**
 * Hides the target's architecture from a published crate. Code for wasm64 assumes nightly Rust, 64-bit
 * pointers or a system other than Unix, and rustc has no way to unset a `cfg`.
 */
import * as fs from 'node:fs';
import { join, relative } from 'node:path';
import { digest, digestOfPath } from '../digest.ts';
import { filesBelow } from '../ports/files.ts';
import { openStore } from '../store.ts';
import { copySource } from './adapted-crates.ts';

const condition = /\b(target_arch\s*=\s*)"wasm64"/g;

/**
 * @param folder - the package, which is copied whole because sources include its other files
 * @param source - a folder in it
 * @returns the folder to compile in place of `source`
 */
export async function withoutWasm64(folder: string, source: string): Promise<string> {
  const key = digest(condition.source, digestOfPath(folder));
  const entry = await openStore().entry('rust', `portable-${key}`, (draft) => {
    copySource(folder, draft);
    for (const name of filesBelow(draft)) {
      const file = join(draft, name);
      if (name.endsWith('.rs')) {
        const text = fs.readFileSync(file, 'latin1');
        fs.writeFileSync(file, text.replace(condition, '$1"hidden"'), 'latin1');
      }
      // A file that is newer than the start of its compilation makes cargo repeat that.
      fs.utimesSync(file, 1, 1);
    }
  });
  return join(entry, relative(folder, source));
}
