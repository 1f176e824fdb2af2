/** One requirement of a Python project or library, in the form of PEP 508. */
import { holds, normalized, type Environment } from './markers.ts';
import { anyVersion, pythonRange, type Range } from './ranges.ts';

/** A library that is needed. */
export interface Requirement {
  /** It is normalized, as the extras are. */
  readonly name: string;
  readonly extras: readonly string[];
  readonly range: Range;
  /** The URL or path that it comes from, if that is not an index. */
  readonly location?: string | undefined;
}

/** A requirement with its origin. */
export interface Demand extends Requirement {
  /** A place in a file, or a library such as `uvicorn[standard]`. */
  readonly by: string;
  /** Whether `by` is a library. */
  readonly isIndirect?: boolean;
  /** Whether it only limits the version, as a constraint does. */
  readonly isLimit?: boolean;
}

/** The name under which the version of Python is demanded. No library can have it. */
export const PYTHON = 'Python';

/** Returns the requirement, unless its marker is false. @throws SyntaxError */
export function parseRequirement(text: string, environment: Environment): Requirement | undefined {
  const [head = '', name = '', extras = ''] =
    /^\s*([a-z\d][\w.-]*)\s*(?:\[([\w\s,.-]*)\]\s*)?/i.exec(text) ?? [];
  const rest = text.slice(head.length);
  if (head === '' || !/^([<>=!~(@;]|$)/.test(rest)) {
    const quoted = text.trim().slice(0, 200);
    throw new SyntaxError(`"${quoted}" is not a requirement; write one such as "flask>=3.0"`);
  }
  const isLocated = rest.startsWith('@');
  const [value, marker] = splitMarker(rest, isLocated);
  const requirement = {
    name: normalized(name),
    extras: extrasOf(extras),
    range: isLocated ? anyVersion : pythonRange(value.replace(/^\((.*)\)$/, '$1')),
    location: isLocated ? value.slice(1).trim() : undefined,
  };
  return holds(marker, environment) ? requirement : undefined;
}

/** Separates a marker from what precedes it. In a URL, only a semicolon beside a space begins one. */
export function splitMarker(text: string, isUrl: boolean): [value: string, marker: string] {
  const index = text.search(isUrl ? /(?<=\s);|;(?=\s)/ : /;/);
  return index < 0 ? [text.trim(), ''] : [text.slice(0, index).trim(), text.slice(index + 1)];
}

/** Reads what is between the brackets of `name[a, b]`. */
export function extrasOf(text: string): string[] {
  return (text.match(/[\w.-]+/g) ?? []).map(normalized);
}

/** The demand for a version of Python. */
export function pythonDemand(range: Range, by: string): Demand {
  return { name: PYTHON, extras: [], range, by };
}

/** Like pip, it passes over metadata that cannot be read, which the user could not correct. */
export function leniently<T>(parse: () => T | undefined): T[] {
  try {
    const value = parse();
    return value === undefined ? [] : [value];
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}
