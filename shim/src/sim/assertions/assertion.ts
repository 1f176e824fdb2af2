/** What an assertion means for a run (docs/reference/assertions.md). */
import type { SimNode } from '../model.ts';

/** One report of an assertion, with the meanings that Antithesis's SDKs give the fields. */
export interface Assertion {
  readonly type: 'always' | 'sometimes' | 'reachability';
  readonly message: string;
  /** False for a declaration. */
  readonly hit: boolean;
  /** Whether some seed has to reach it. A `reachability` without it must never be reached. */
  readonly mustHit: boolean;
  readonly condition: boolean;
  /** Such as `main (bank.c:12)`. */
  readonly location: string | undefined;
  readonly details: unknown;
}

/** Fails the run and returns false, or notes what it has covered. */
export function judge(node: SimNode, assertion: Assertion): boolean {
  const { type, message, hit, mustHit, condition, location, details } = assertion;
  const isViolated = type === 'always' ? !condition : type === 'reachability' && !mustHit;
  if (mustHit) node.run.cover(message, hit && (type !== 'sometimes' || condition));
  if (!hit || !isViolated) return true;
  const shown = JSON.stringify(details ?? {});
  const lines = [
    `${type === 'always' ? 'assertion failed' : 'reached an unreachable place'}: ${message}`,
    ...(shown === '{}' ? [] : [`    details: ${shown}`]),
    ...(location === undefined ? [] : [`    at ${location}`]),
  ];
  node.run.fail(node, lines.join('\n'));
  return false;
}
