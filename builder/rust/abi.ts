/** Compares a crate's constants and types with the C headers. It compiles both, and runs nothing. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compile, CompileError, compileRust, linuxAbi, type Compilers } from './compiler.ts';
import type { Headers } from './headers.ts';

/** A number that both languages can compute. */
interface Probe {
  /** `NAME` of a constant, or `size of TYPE`, `offset of TYPE.FIELD` and the like. */
  readonly name: string;
  /** The constant or the type. */
  readonly item: string;
  readonly c: string;
  readonly rust: string;
}

/** A probe with its value in C. */
export interface Expectation extends Probe {
  readonly headers: Headers;
  readonly expected: bigint;
}

/** A probe with its value in both languages. */
export interface Measurement extends Expectation {
  readonly actual: bigint;
}

/** Rust source, by the prefix under which the crate exports its items, such as `net::`. */
export type Modules = Readonly<Record<string, string>>;

/** rustc is three times as fast with this many probes in each constant as with one. */
const BATCH = 32;

/** Precedes the values in an object file. */
const MARK = Buffer.from('abi-mark');

/** The fields of a type that is only pointed to, as libc and bindgen write them. */
const OPAQUE = /PhantomPinned|^\s*(pub _address: u8|_unused: \[u8; 0\]),\s*$/;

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
  const add = (name: string, c: string, rust: string) =>
    probes.push({ name, item: name.replace(/^.* |\..*/g, ''), c, rust });
  // Modules repeat many definitions.
  const seen = new Set<string>();
  const once = (text: string): string => (seen.size < seen.add(text).size ? text : '');
  const items = Object.entries(modules).flatMap(([path, text]) => {
    const source = text.replace(/^pub (const \w+:.*|type .*|\w+ \w+ \{[^}]*)/gm, once);
    // Pointers have no number at compile time.
    for (const name of shared(source, /(?<=pub const )\w+(?=:\s+[^*&\s])/g))
      add(name, name, `it::${path}${name}`);
    for (const [, type, members = ''] of source.matchAll(/pub enum (?!_bindgen)(\w+) \{([^}]*)/g)) {
      for (const name of shared(members, /\w+(?= =)/g))
        add(name, name, `it::${path}${type}::${name}`);
    }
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
    // Functions and opaque types have no size.
    if (/^__(signal|restore)fn_t$/.test(name) || OPAQUE.test(fields)) continue;
    const inC = tags.has(tag) ? `${tags.get(tag)} ${tag}` : name;
    // The cast refuses a function or a variable of this name.
    add(`size of ${name}`, `sizeof(*(${inC} *)0)`, `size_of::<${inRust}>()`);
    add(`alignment of ${name}`, `__alignof__(*(${inC} *)0)`, `align_of::<${inRust}>()`);
    for (const field of namesIn(fields, /(?<=pub )(r#)?\w+(?=:)/g)) {
      // Some names are keywords in Rust.
      const member = words.has(field) ? field : field.replace(/^r#|_$/, '');
      if (!words.has(member)) continue;
      const path = `${name}.${field}`;
      add(`offset of ${path}`, `__builtin_offsetof(${inC}, ${member})`, `at!(${inRust}, ${field})`);
      add(
        `size of ${path}`,
        `sizeof(((${inC} *)0)->${member})`,
        `width(&raw const (*(SPACE as *const ${inRust})).${field})`,
      );
    }
  }
  return [...new Map(probes.map((probe) => [probe.rust, probe])).values()];
}

/** Compiles a source with one line for each probe, leaving out those that the compiler refuses. */
async function evaluate<Each extends Probe>(
  file: string,
  probes: readonly Each[],
  source: (probes: readonly Probe[]) => [head: string, ...lines: string[]],
  build: (args: string[]) => Promise<unknown>,
): Promise<Map<Each, bigint>> {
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

/** Writes a header that includes others, except those that a newer Linux removes or makes conflict. */
async function includeAll(
  file: string,
  headers: readonly string[],
  cc: (args: string[]) => Promise<unknown>,
): Promise<void> {
  writeFileSync(file, headers.map((name) => `#include <${name}>\n`).join(''));
  try {
    await cc(['-fsyntax-only', file]);
  } catch (error) {
    const line = error instanceof CompileError && /headers\.h:(\d+)/.exec(error.message)?.[1];
    if (!line) throw error;
    await includeAll(file, headers.toSpliced(Number(line) - 1, 1), cc);
  }
}

function rustSource(probes: readonly Probe[]): [string, ...string[]] {
  const batches = Array.from({ length: Math.ceil(probes.length / BATCH) }, (_, at) => `V${at}`);
  const lines = Array.from({ length: batches.length * BATCH }, (_, index) => {
    const open = index % BATCH === 0 ? `const V${index / BATCH}: Batch = unsafe { [` : '';
    const close = index % BATCH === BATCH - 1 ? '] };' : '';
    return `${open}${probes[index]?.rust ?? 0} as i64,${close}`;
  });
  return [
    '#![no_std] use {core::mem::offset_of as at, measured as it};',
    ...lines,
    `type Batch = [i64; ${BATCH}];`,
    'const SPACE: *const u8 = [0; 1 << 20].as_ptr();',
    'const fn width<Field>(_: *const Field) -> usize { size_of::<Field>() }',
    `#[repr(C)] pub struct Values(i64, [Batch; ${batches.length}]);`,
    `pub static VALUES: Values = Values(${MARK.readBigInt64LE()}, [${batches.join()}]);`,
  ];
}

function cSource(probes: readonly Probe[]): [string, ...string[]] {
  const values = [MARK.readBigInt64LE(), ...probes.map((_, index) => `v${index}`)];
  return [
    '#include "headers.h"',
    ...probes.map(({ c }, index) => `static const long long v${index} = (long long)(${c});`),
    `long long values[] = {${values.join()}};`,
  ];
}

/** A crate that is compiled in a scratch directory, in order to be measured. */
export class MeasuredCrate {
  readonly #compilers: Compilers;
  readonly #sysroot: string;
  readonly #scratch: string;
  readonly #args: readonly string[];

  /** @param args - rustc's for this crate: its file, edition and configuration */
  constructor(compilers: Compilers, sysroot: string, scratch: string, args: readonly string[]) {
    this.#compilers = compilers;
    this.#sysroot = sysroot;
    this.#scratch = scratch;
    this.#args = [...args, ...linuxAbi];
  }

  /** The crate's source, with macros expanded. */
  expanded(): Promise<string> {
    return this.#rustc([...this.#args, '-Zunpretty=expanded']);
  }

  /** Computes each item's values in C, with the first of the headers that have it. */
  async expectations(modules: Modules, choices: readonly Headers[]): Promise<Expectation[]> {
    const all: Expectation[] = [];
    for (const headers of choices) {
      const file = join(this.#scratch, 'headers.h');
      const cc = (args: string[]): Promise<string> =>
        compile(join(this.#compilers.toolchain, 'bin/backtab-cc'), [
          ...['-D_GNU_SOURCE', '-w', '-ferror-limit=0', '-fno-spell-checking'],
          ...headers.options,
          ...args,
        ]);
      await includeAll(file, headers.files, cc);
      const known = new Set(all.map(({ item }) => item));
      const values = await evaluate(
        join(this.#scratch, 'probes.c'),
        probesOf(modules, await cc(['-E', '-dD', file])).filter(({ item }) => !known.has(item)),
        cSource,
        (args) => cc(['-c', '-fno-caret-diagnostics', ...args]),
      );
      for (const [probe, expected] of values) all.push({ ...probe, headers, expected });
    }
    return all;
  }

  /** Compiles the crate as it is now, and computes the values that programs can use. */
  async measure(expectations: readonly Expectation[]): Promise<Measurement[]> {
    const library = join(this.#scratch, 'libmeasured.rmeta');
    await this.#rustc([...this.#args, '--emit=metadata', '-o', library]);
    const values = await evaluate(
      join(this.#scratch, 'probes.rs'),
      expectations,
      rustSource,
      (args) =>
        this.#rustc(['--edition=2021', '--emit=obj', `--extern=measured=${library}`, ...args]),
    );
    return Array.from(values, ([expectation, actual]) => ({ ...expectation, actual }));
  }

  #rustc(args: readonly string[]): Promise<string> {
    return compileRust(this.#compilers.rust, this.#sysroot, args);
  }
}

/** Whether the languages disagree. The same bits may be signed in one and unsigned in the other. */
export function differs({ expected: c, actual: rust }: Measurement): boolean {
  const [low, high] = c < rust ? [c, rust] : [rust, c];
  return low !== high && ![16, 32].some((bits) => low < 0n && high - low === 1n << BigInt(bits));
}
