/** Evaluates the environment markers of PEP 508, as `uv pip install --python-platform linux` does. */
import { satisfies, valid, validRange } from '@renovatebot/pep440';

/** What markers depend on. */
export interface Environment {
  /** Python's version, with three numbers. */
  readonly version: string;
  /** The normalized extras of the library that has the requirement. */
  readonly extras?: readonly string[];
  /** The normalized dependency groups. Only `pylock.toml` has them, and can test for the members of both lists. */
  readonly groups?: readonly string[];
}

/** Longer markers are refused, in characters. Lock files have some with thousands. */
const LONGEST = 100_000;
const DEEPEST = 100;

/** A name of a library, an extra or a group, as indexes compare them. */
export function normalized(name: string): string {
  return name.toLowerCase().replaceAll(/[-_.]+/g, '-');
}

/** Whether a marker is true. An empty one is. @throws SyntaxError */
export function holds(marker: string, { version, extras = [], groups }: Environment): boolean {
  if (marker.trim() === '') return true;
  const fail = (): never => {
    throw new SyntaxError(
      `the marker "${marker.trim().slice(0, 200)}" cannot be read; write one such as python_version >= "3.9"`,
    );
  };
  if (marker.length > LONGEST) fail();
  const variables = variablesOf(version);
  const tokens = marker.match(/"[^"]*"|'[^']*'|[<>=!~]+|[\w.]+|\S/g) ?? [];
  let position = 0;
  const take = (): string => tokens[position++] ?? '';
  const takes = (token: string): boolean => tokens[position] === token && take() === token;
  const valuesOf = (token: string): readonly string[] => {
    if (/^["'][^]/.test(token)) return [token.slice(1, -1)];
    if (token === 'extra') return ['', ...extras];
    return [variables.get(token.replace('.', '_')) ?? fail()];
  };
  const term = (depth: number): boolean => {
    if (takes('(')) {
      const result = depth < DEEPEST ? either(depth + 1) : fail();
      return takes(')') ? result : fail();
    }
    const [left, operator, right] = [take(), takes('not') ? `not ${take()}` : take(), take()];
    if (groups !== undefined && /^(extras|dependency_groups)$/.test(right)) {
      if (!/^(not )?in$/.test(operator)) fail();
      const members = right === 'extras' ? extras : groups;
      return (
        valuesOf(left).some((each) => members.includes(normalized(each))) === (operator === 'in')
      );
    }
    const spelled = left === 'extra' || right === 'extra' ? normalized : String;
    const results = valuesOf(left).flatMap((a) =>
      valuesOf(right).map((b) => compare(spelled(a), operator, spelled(b)) ?? fail()),
    );
    return operator === '!=' ? results.every(Boolean) : results.some(Boolean);
  };
  const both = (depth: number): boolean => {
    let result = term(depth);
    while (takes('and')) result = term(depth) && result;
    return result;
  };
  const either = (depth: number): boolean => {
    let result = both(depth);
    while (takes('or')) result = both(depth) || result;
    return result;
  };
  const result = either(0);
  return position === tokens.length ? result : fail();
}

function variablesOf(version: string): Map<string, string> {
  return new Map(
    Object.entries({
      implementation_name: 'cpython',
      implementation_version: version,
      os_name: 'posix',
      platform_machine: 'x86_64',
      platform_python_implementation: 'CPython',
      platform_release: '',
      platform_system: 'Linux',
      platform_version: '',
      python_full_version: version,
      python_implementation: 'CPython',
      python_version: version.split('.', 2).join('.'),
      sys_platform: 'linux',
    }),
  );
}

/** It returns undefined for an unknown operator. */
function compare(a: string, operator: string, b: string): boolean | undefined {
  const results = new Map(
    Object.entries({
      ...{ in: b.includes(a), 'not in': !b.includes(a), '~=': false },
      ...{ '==': a === b, '===': a === b, '!=': a !== b },
      ...{ '<': a < b, '<=': a <= b, '>': a > b, '>=': a >= b },
    }),
  );
  const isVersion = results.has(operator) && valid(a) !== null && validRange(operator + b);
  return isVersion ? satisfies(a, operator + b, { prereleases: true }) : results.get(operator);
}
