/** The C++ programs of this folder, with the works that each lists; see works.h. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { root } from '../../tests/support/tool.ts';
import { compile } from '../support/build.ts';

export interface Work {
  readonly name: string;
  readonly sizes: readonly [small: number, large: number];
  readonly what: string;
}

export interface Program {
  readonly name: string;
  readonly native: string;
  readonly wasm: string;
  readonly works: readonly Work[];
}

export const programNames = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith('.cc'))
  .map((file) => file.slice(0, -'.cc'.length));

/** A program that forks has the kernel for processes anyway. That kernel has its own `mmap`. */
const FOR_BOTH_KERNELS = 'memory';

export function build(name: string): Program[] {
  const source = `growth/${name}.cc`;
  const native = compile(source, `growth/${name}`, undefined, ['-pthread']);
  const lines = execFileSync(native, { encoding: 'utf8' }).trim().split('\n');
  const variant = (flags: readonly string[], suffix: string): Program => ({
    name,
    native,
    wasm: compile(source, `growth/${name}${flags.join('')}.wasm`, root, ['-pthread', ...flags]),
    works: lines.map((line): Work => {
      const [work = '', small, large, ...words] = line.split(' ');
      return { name: work, sizes: [Number(small), Number(large)], what: words.join(' ') + suffix };
    }),
  });
  const plain = variant([], '');
  return name === FOR_BOTH_KERNELS
    ? [plain, variant(['-fprocesses'], ', with processes')]
    : [plain];
}
