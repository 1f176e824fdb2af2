/** Makes any version of the crate libc agree with the C library, or refuses it. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import { filesBelow } from '../ports/files.ts';
import { differs, MeasuredCrate, type Measurement } from './abi.ts';
import { CompileError, type Compilers } from './compiler.ts';

/** The newest version that was tested. */
const TESTED = '0.2.186';

/** The C library's headers. Those of the kernel conflict with them, and grow with each release. */
export function libcHeaders(toolchain: string): string[] {
  const wanted = /^(?!stdnoreturn|tgmath|complex|stropts)((arpa|net\w*|sys)\/)?[\w-]+\.h$/;
  const forOtherProcessors = /^sys\/(io|cachectl|soundcard|kd|vt)\.h$/;
  return filesBelow(join(toolchain, 'sysroot/include')).filter(
    (name) => wanted.test(name) && !forOtherProcessors.test(name),
  );
}

function edit(source: string, change: (text: string) => string): void {
  for (const name of filesBelow(source)) {
    const file = join(source, name);
    fs.writeFileSync(file, change(fs.readFileSync(file, 'utf8')));
  }
}

function replaceTypes(root: string, source: string): void {
  const definition = /pub (?:type (\w+) =[^;]*;|struct (\w+) \{[^}]*\})/g;
  const ours =
    fs.readFileSync(join(root, 'sdk/rust/libc/replaced.rs'), 'utf8').match(definition) ?? [];
  const headOf = (text: string): string => text.split(' ', 3).join(' ');
  const byHead = new Map(ours.map((text) => [headOf(text), text]));
  edit(source, (text) =>
    text
      .replace(definition, (old) => byHead.get(headOf(old)) ?? old)
      .replace(/align\(8\)(?=[^{}]*pub struct pthread_(mutex|rwlock|barrier)_t)/g, 'align(4)')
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

function replaceConstants(source: string, wrong: readonly Measurement[]): void {
  const values = new Map(wrong.map(({ name, c }) => [name, c]));
  edit(source, (text) =>
    text.replace(/(pub const (\w+):[^=;]*=)[^;]*;/g, (old, head: string, name: string) =>
      values.has(name) ? `${head} ${values.get(name)}i64 as _;` : old,
    ),
  );
}

/**
 * Repairs a copy of the crate.
 *
 * @param source - the copy's folder `src`
 * @param options - rustc's for this crate: its edition and configuration
 * @throws ToolError if a difference remains
 */
export async function repairLibc(
  compilers: Compilers,
  sysroot: string,
  source: string,
  options: readonly string[],
): Promise<void> {
  const scratch = fs.mkdtempSync(`${source}-`);
  const crate = new MeasuredCrate(compilers, sysroot, scratch);
  const headers = libcHeaders(compilers.toolchain);
  const differences = async (): Promise<Measurement[]> => {
    const expanded = await crate.load([join(source, 'lib.rs'), ...options]);
    const all = await crate.measure(expanded, headers);
    // It grows with Linux, and programs pass its size.
    return all.filter(differs).filter(({ name }) => name !== 'size of tcp_info');
  };
  const refusal = (cause: string): ToolError =>
    new ToolError(
      `this version of the crate libc does not fit backtab's C library (${cause}); run cargo update libc --precise ${TESTED}`,
    );
  try {
    replaceTypes(compilers.root, source);
    addMissingItems(compilers.root, source);
    replaceConstants(source, await differences());
    const wrong = await differences();
    const causes = wrong.slice(0, 9).map(({ name, rust, c }) => `${name}: ${rust} instead of ${c}`);
    if (causes.length > 0) throw refusal(causes.join(', '));
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    throw refusal(/error\S*: (.*)/.exec(error.message)?.[1] ?? 'it does not compile');
  }
  fs.rmSync(scratch, { recursive: true });
}
