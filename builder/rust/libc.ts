/** Makes any version of the crate libc agree with the headers, or refuses it. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { filesBelow } from '../ports/files.ts';
import { kernelHeaders, libraryHeaders } from './headers.ts';
import { edit, hide, repairValues, type CrateCopy } from './repair.ts';

/** The newest version that was tested. */
const TESTED = '0.2.189';

/** From this number on, system calls are the same on all processors. */
const FIRST_COMMON_CALL = 424;

function replaceTypes(root: string, source: string): void {
  const definition = /pub (?:type (\w+) =[^;]*;|struct (\w+) \{[^}]*\})/g;
  const ours =
    fs.readFileSync(join(root, 'sdk/rust/libc/replaced.rs'), 'utf8').match(definition) ?? [];
  const headOf = (text: string): string => text.split(' ', 3).join(' ');
  const byHead = new Map(ours.map((text) => [headOf(text), text]));
  edit(source, (text) =>
    text
      .replace(definition, (old) => byHead.get(headOf(old)) ?? old)
      .replace(
        /align\(8\)(?=[^{}]*pub struct (pthread_(mutex|rwlock|barrier)_t|canxl_frame))/g,
        'align(4)',
      )
      .replace(/(pub struct siginfo_t \{[^}]*_align: \[)u64/, '$1usize')
      // musl no longer has a second name for each function on large files.
      .replace(/pub fn (\w+)64(_r)?\(/g, '#[link_name = "$1$2"] $&'),
  );
}

/** Constants are taken from aarch64, which shares most numbers. The comparison corrects the others. */
function addMissingItems(root: string, source: string): void {
  const musl = join(source, 'unix/linux_like/linux/musl');
  const constantsOf = (files: RegExp): string[] =>
    filesBelow(musl)
      .filter((name) => files.test(name))
      .flatMap((name) => fs.readFileSync(join(musl, name), 'utf8').split('\n'))
      .filter((line) => /^pub const (SYS|F|O|SOCK|MADV)_.*;/.test(line));
  const nameOf = (line: string): string => line.replace(/:.*/s, '');
  const present = new Set(constantsOf(/^b32\/(mod|riscv32)/).map(nameOf));
  const missing = constantsOf(/^b64\/(mod|aarch64)/).filter((line) => !present.has(nameOf(line)));
  const added = fs.readFileSync(join(root, 'sdk/rust/libc/added.rs'), 'utf8');
  fs.appendFileSync(join(source, 'lib.rs'), ['', ...missing, added].join('\n'));
}

/**
 * Repairs a copy of the crate.
 *
 * @throws ToolError if it cannot be matched to the C library
 */
export async function repairLibc(copy: CrateCopy): Promise<void> {
  const { compilers, source } = copy;
  const library = libraryHeaders(compilers);
  await repairValues(copy, {
    name: 'libc',
    remedy: `cargo update libc --precise ${TESTED}`,
    folder: 'unix/linux_like/linux/musl/b32/riscv32',
    // Functions take these types, so a program can use one without its name.
    essential: library,
    async prepare(crate) {
      replaceTypes(compilers.root, source);
      addMissingItems(compilers.root, source);
      const text = await crate.expanded();
      // Where both have a type, the C library translates its own to the kernel's.
      const all = await crate.expectations({ '': text }, [library, kernelHeaders(compilers)]);
      // A call that the headers lack, such as lseek, has the number of one with other arguments.
      const known = new Set(all.map(({ item }) => item));
      const foreign = Array.from(text.matchAll(/pub const (SYS_\w+):[^=]*=\s*(\d+);/g))
        .filter(([, name = '', number]) => !known.has(name) && Number(number) < FIRST_COMMON_CALL)
        .map(([, name = '']) => name);
      hide(source, foreign);
      return all;
    },
  });
}
