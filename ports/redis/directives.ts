/** Reads the directives that a user gives to Redis in arguments and in included files. */
import type { Storage } from 'backtab/server';

/** A directive, with its arguments joined by spaces. */
export type Directive = readonly [name: string, value: string];

/** The last value of a directive. Redis ignores the case of names. */
export function valueOf(name: string, directives: readonly Directive[]): string | undefined {
  return directives.findLast(([key]) => key.toLowerCase() === name)?.[1];
}

/** The directives among command-line arguments, each with its first argument. */
export function argumentsOf(args: readonly string[] = []): Directive[] {
  return args.flatMap((word, index) =>
    word.startsWith('--') ? [[word.slice(2), args[index + 1] ?? '']] : [],
  );
}

/** Adds after each `include` the directives of its file, unless that is being included already. */
export async function withIncluded(
  directives: readonly Directive[],
  storage: Storage,
  including: readonly string[] = [],
): Promise<Directive[]> {
  const all: Directive[] = [];
  for (const directive of directives) {
    all.push(directive);
    const [name, path] = directive;
    if (name.toLowerCase() !== 'include' || including.includes(path)) continue;
    all.push(
      ...(await withIncluded(parse(await storage.text(path)), storage, [...including, path])),
    );
  }
  return all;
}

function parse(config: string): Directive[] {
  return Array.from(
    config.matchAll(/^[ \t]*([\w-]+)[ \t]+(.*)$/gm),
    ([, name = '', value = '']) => [name, value.trim().replace(/^(["'])(.*)\1$/, '$2')],
  );
}
