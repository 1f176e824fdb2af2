/** Compares a crate's constants and types with the C headers. It compiles both, and runs nothing. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compile, CompileError, compileRust, linuxAbi, type Compilers } from './compiler.ts';

/** A number that both languages can compute. */
interface Probe {
  /** `NAME` of a constant, or `size of TYPE`, `offset of TYPE.FIELD` and the like. */
  readonly name: string;
  readonly c: string;
  readonly rust: string;
}

/** A probe's value in each language. */
export interface Measurement {
  readonly name: string;
  readonly c: bigint;
  readonly rust: bigint;
}

/** Rust source, by the prefix under which the crate exports its items, such as `net::`. */
type Modules = Readonly<Record<string, string>>;

/** Precedes the values in an object file. */
const MARK = Buffer.from('abi-mark');

const namesIn = (text: string, pattern: RegExp): string[] => [...new Set(text.match(pattern))];

/** The probes for the items of expanded Rust source that preprocessed C source also names. */
function probesOf(modules: Modules, c: string): Probe[] {
  const words = new Set(c.match(/\w+/g));
  const tags = new Map(
    Array.from(c.matchAll(/\b(struct|union)\s+(\w+)\s*\{/g), ([, kind, tag]) => [tag, kind]),
  );
  const shared = (text: string, pattern: RegExp): string[] =>
    namesIn(text, pattern).filter((name) => words.has(name));
  const probes: Probe[] = [];
  const add = (name: string, c: string, rust: string) => probes.push({ name, c, rust });
  const items = Object.entries(modules).flatMap(([path, source]) => {
    for (const name of shared(source, /(?<=pub const )\w+(?=:)/g))
      add(name, name, `it::${path}${name}`);
    const types = source.matchAll(/pub (?:type (\w+) =|(?:struct|union) (\w+) \{([^}]*))/g);
    return Array.from(types, ([, alias = '', name = alias, fields = '']) => ({
      name,
      fields,
      inRust: `it::${path}${name}`,
    }));
  });
  for (const { name, fields, inRust } of items) {
    // musl's types for large files are those without the suffix.
    const tag = tags.has(name) ? name : name.replace(/64$/, '');
    if (!words.has(name) && !tags.has(tag)) continue;
    const inC = tags.has(tag) ? `${tags.get(tag)} ${tag}` : name;
    // The cast refuses a function or a variable of this name.
    add(`size of ${name}`, `sizeof(*(${inC} *)0)`, `size_of::<${inRust}>()`);
    add(`alignment of ${name}`, `__alignof__(*(${inC} *)0)`, `align_of::<${inRust}>()`);
    for (const field of shared(fields, /(?<=pub )\w+(?=:)/g)) {
      const path = `${name}.${field}`;
      add(`offset of ${path}`, `__builtin_offsetof(${inC}, ${field})`, `at!(${inRust}, ${field})`);
      add(
        `size of ${path}`,
        `sizeof(((${inC} *)0)->${field})`,
        `width(|all: &${inRust}| &raw const all.${field})`,
      );
    }
  }
  return [...new Map(probes.map((probe) => [probe.name, probe])).values()];
}

/** Compiles a source with one line for each probe, leaving out those that the compiler refuses. */
async function evaluate(
  file: string,
  probes: readonly Probe[],
  source: (probes: readonly Probe[]) => [head: string, ...lines: string[]],
  build: (args: string[]) => Promise<unknown>,
): Promise<Map<Probe, bigint>> {
  writeFileSync(file, source(probes).join('\n'));
  try {
    await build([file, '-o', `${file}.o`]);
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    const lines = new Set(error.message.match(/(?<=probes\.\w+:)\d+(?=:\d+: error)/g));
    const rest = probes.filter((_, index) => !lines.has(String(index + 2)));
    if (rest.length === probes.length) throw error;
    return await evaluate(file, rest, source, build);
  }
  const object = readFileSync(`${file}.o`);
  const start = object.indexOf(MARK) + MARK.length;
  return new Map(probes.map((probe, index) => [probe, object.readBigInt64LE(start + 8 * index)]));
}

/** A crate that is compiled in a scratch directory, in order to be measured. */
export class MeasuredCrate {
  readonly #compilers: Compilers;
  readonly #sysroot: string;
  readonly #scratch: string;

  constructor(compilers: Compilers, sysroot: string, scratch: string) {
    this.#compilers = compilers;
    this.#sysroot = sysroot;
    this.#scratch = scratch;
  }

  /** Compiles the crate that rustc's arguments describe. @returns its source, with macros expanded */
  async load(args: readonly string[]): Promise<Modules> {
    const all = [...args, ...linuxAbi];
    await this.#rustc([...all, '-o', join(this.#scratch, 'libmeasured.rlib')]);
    return { '': await this.#rustc([...all, '-Zunpretty=expanded']) };
  }

  /** Measures the items that the headers also have. @param options - for the C compiler */
  async measure(
    modules: Modules,
    headers: readonly string[],
    options: readonly string[] = [],
  ): Promise<Measurement[]> {
    const header = join(this.#scratch, 'headers.h');
    writeFileSync(header, headers.map((name) => `#include <${name}>\n`).join(''));
    const cc = (args: string[]): Promise<string> =>
      compile(join(this.#compilers.toolchain, 'bin/backtab-cc'), [
        ...['-D_GNU_SOURCE', '-w', '-ferror-limit=0', '-fno-spell-checking'],
        ...options,
        ...args,
      ]);
    const mark = MARK.readBigInt64LE();
    const inC = await evaluate(
      join(this.#scratch, 'probes.c'),
      probesOf(modules, await cc(['-E', '-dD', header])),
      (probes) => [
        '#include "headers.h"',
        ...probes.map(({ c }, index) => `static const long long v${index} = (long long)(${c});`),
        `long long values[] = {${[mark, ...probes.map((_, index) => `v${index}`)].join()}};`,
      ],
      (args) => cc(['-c', '-fno-caret-diagnostics', ...args]),
    );
    const inRust = await evaluate(
      join(this.#scratch, 'probes.rs'),
      [...inC.keys()],
      (probes) => [
        '#![no_std] use {core::mem::offset_of as at, measured as it};',
        ...probes.map(({ rust }, index) => `const V${index}: i64 = ${rust} as i64;`),
        'const fn width<A, F>(_: fn(&A) -> *const F) -> usize { size_of::<F>() }',
        `pub static VALUES: [i64; ${probes.length + 1}] =`,
        `[${[mark, ...probes.map((_, index) => `V${index}`)].join()}];`,
      ],
      (args) =>
        this.#rustc([
          ...['--edition=2021', '--emit=obj', ...args],
          ...['--extern', `measured=${join(this.#scratch, 'libmeasured.rlib')}`],
        ]),
    );
    return Array.from(inRust, ([probe, rust]) => ({
      name: probe.name,
      c: inC.get(probe) ?? 0n,
      rust,
    }));
  }

  #rustc(args: readonly string[]): Promise<string> {
    return compileRust(this.#compilers.rust, this.#sysroot, args);
  }
}

/** Whether the languages disagree. The same bits may be signed in one and unsigned in the other. */
export function differs({ c, rust }: Measurement): boolean {
  const [low, high] = c < rust ? [c, rust] : [rust, c];
  return low !== high && ![16, 32].some((bits) => low < 0n && high - low === 1n << BigInt(bits));
}
