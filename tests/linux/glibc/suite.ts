/** What the tests of gnulib and glibc have in common. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../builder/checkout.ts';

export const sources = join(root, 'build/sources');
export const work = join(root, 'build/glibc-tests');

/** A shell command that passes if it exits with status 0. */
export interface Test {
  /** Its folder, a slash, and its own name. */
  readonly name: string;
  /** The compiler's arguments for each program that the command needs, by the program's name. */
  readonly programs: Readonly<Record<string, readonly string[]>>;
  /** The path of each file that the command needs, by the name that it expects. */
  readonly files: Readonly<Record<string, string>>;
  readonly command: string;
}

export interface Suite {
  readonly name: string;
  /** The compiler's options for all sources. */
  readonly options: readonly string[];
  /** The sources of the library that all tests link. Those that a system cannot compile are left out. */
  readonly support: readonly string[];
  readonly tests: readonly Test[];
}

/** Returns the words that a Makefile assigns or appends to a variable, under any condition. */
export function variablesOf(makefile: string): (name: string) => string[] {
  const text = readFileSync(makefile, 'latin1').replaceAll('\\\n', ' ').replaceAll(/#.*/g, '');
  const assignments = Array.from(text.matchAll(/^([\w.-]+)\s*[:+]?=(.*)$/gm));
  return (name) =>
    assignments.flatMap(([, key, value = '']) => (key === name ? (value.match(/\S+/g) ?? []) : []));
}
