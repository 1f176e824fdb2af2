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

/** rustc warns of an unknown architecture, also where a user expands the crate's macro. */
const OTHER = 'msp430';

const comment = /\/\/.*|\/\*[^]*?\*\//;
const literal = /\b[bc]?r(#*)"[^]*?"\1|"(?:\\[^]|[^"\\])*"|'(?:\\.|[^'\\])'/;
const bracket = /(?:\b(?:cfg|cfg_attr|cfg_select|all|any|not)!?\s*)?[({]|[)}]/;
const condition = /\btarget_arch\s*=\s*"wasm64"/;
const token = new RegExp(
  [comment, literal, bracket, condition].map(({ source }) => source).join('|'),
  'g',
);

/** @returns nothing if the words of the condition also occur where they may be an assignment */
function withFalseConditions(text: string): string | undefined {
  const isInCfg: boolean[] = [];
  let result = text;
  for (const { 0: found, index } of text.matchAll(token)) {
    if (/^[\w!\s]*[({]$/.test(found)) isInCfg.push(found.length > 1);
    else if (found.length === 1) isInCfg.pop();
    else if (found.startsWith('target_arch')) {
      if (!isInCfg.at(-1)) return undefined;
      // Both names have one length, so positions stay.
      result = result.slice(0, index) + result.slice(index).replace('wasm64', OTHER);
    }
  }
  return result;
}

/**
 * @param folder - the package, which is copied whole because sources include its other files
 * @param source - a folder in it
 * @returns the folder to compile in place of `source`, which is itself unless all tests can be hidden
 */
export async function withoutWasm64(folder: string, source: string): Promise<string> {
  const edits = new Map<string, string>();
  for (const name of filesBelow(folder).filter((each) => each.endsWith('.rs'))) {
    const text = fs.readFileSync(join(folder, name), 'latin1');
    if (!text.includes('"wasm64"')) continue;
    const edited = withFalseConditions(text);
    // The build script has seen the real architecture.
    if (edited === undefined || /^build[./]/.test(name)) return source;
    edits.set(name, edited);
  }
  const key = digest(digestOfPath(folder), ...edits.values());
  const entry = await openStore().entry('rust', `portable-${key}`, (draft) => {
    copySource(folder, draft);
    for (const [name, text] of edits) fs.writeFileSync(join(draft, name), text, 'latin1');
    // A file that is newer than the start of its compilation makes cargo repeat that.
    for (const name of filesBelow(draft)) fs.utimesSync(join(draft, name), 1, 1);
  });
  return join(entry, relative(folder, source));
}
