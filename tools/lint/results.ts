/** Remembers in the store which checks have passed, by the digest of their inputs. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { toolchain } from '../../builder/checkout.ts';
import { digest, digestOfPath } from '../../builder/digest.ts';
import { outputOf } from '../../builder/executables.ts';
import { openStore } from '../../builder/store.ts';

/** All that decides whether one file passes one tool. */
export interface Check {
  readonly tool: string;
  readonly args: readonly string[];
  /** The file, the files that it includes, and the configuration. */
  readonly inputs: readonly string[];
}

function memoized(compute: (key: string) => string): (key: string) => string {
  const values = new Map<string, string>();
  return (key) => {
    const value = values.get(key) ?? compute(key);
    values.set(key, value);
    return value;
  };
}

const store = openStore();
const firstDigestOf = memoized(digestOfPath);
const versionOf = memoized(
  (tool) => outputOf([tool, '--version'])?.replace(/Host CPU.*/, '') ?? '',
);

function keyOf({ tool, args, inputs }: Check): string {
  const names = [tool, ...args, ...inputs].join('\0');
  const portable = names.replaceAll(`${toolchain}/`, '').replaceAll(`\0${process.cwd()}/`, '\0');
  return digest(versionOf(tool), portable, inputs.map(firstDigestOf).join());
}

/** Whether the check has passed in any checkout. Ask this before the tool runs. */
export function hasPassed(check: Check): boolean {
  return store.find('lint', keyOf(check)) !== undefined;
}

/** Stores that checks have passed, unless an input was edited while the tool ran. */
export async function recordPassed(checks: readonly Check[]): Promise<void> {
  const inputs = [...new Set(checks.flatMap((check) => check.inputs))];
  if (inputs.some((file) => digestOfPath(file) !== firstDigestOf(file))) return;
  for (const check of checks) await store.entry('lint', keyOf(check), () => undefined);
}

/** The configuration files with these names in the directories above a file. */
export function configurationsOf(file: string, names: readonly string[]): string[] {
  const directory = dirname(resolve(file));
  const found = names.map((name) => join(directory, name)).filter((path) => existsSync(path));
  return directory === '/' ? found : [...found, ...configurationsOf(directory, names)];
}
