/** Generates C++ with coroutines, setjmp, loops, guards and handlers, for programs/control_flow/support.h. */
import { Random } from '../../shim/src/disk/testing/random.ts';

/** The driver decides for a whole file how to compile it, and decides differently for each of these. */
export const kinds = [
  'coroutines',
  'coroutines with nested handlers',
  'functions',
  'functions with setjmp',
] as const;
type Kind = (typeof kinds)[number];

/** Where a statement stands. */
interface Place {
  readonly depth: number;
  readonly mayTry: boolean;
  readonly isInHandler: boolean;
  /** The buffers of the enclosing calls of setjmp. */
  readonly targets: readonly string[];
}

/** A function that depends only on its kind and seed. */
function definition(kind: Kind, seed: number): string {
  const random = new Random(seed);
  const isCoroutine = kind.startsWith('coroutines');
  const leave = `${isCoroutine ? 'co_return' : 'return'} a + unsigned(b >> 3) + unsigned(c) + *p;`;
  let events = 0;
  const event = (): number => ++events;

  const value = ({ isInHandler, targets }: Place): string => {
    if (targets.length > 0 && random.below(2) > 0)
      return `WorkOrJump(${event()} + a, ${random.pick(targets)})`;
    const awaited = ['Child(#)', 'VisibleChild(#)', 'Sleep{#}', 'MaybeSleep{#}'];
    const form =
      isCoroutine && !isInHandler && random.below(4) > 0
        ? `co_await ${random.pick(awaited)}`
        : random.pick(['Work(#)', 'Work(# + a)', 'Retried(#)', 'TriedTwice(#)', '++tally.count']);
    return form.replace('#', String(event()));
  };
  // Variables of several types stay live across suspensions and handlers.
  const work = (place: Place): string => {
    const uses = ['a = a * 3 + v', 'b = b * 77 ^ v', 'c += v % 8 * 0.5', '*p += v, p = &s[v % 3]'];
    return `{ unsigned v = ${value(place)}; ${random.pick(uses)}; }`;
  };
  const handlers = (place: Place): string =>
    random
      .pick([['Busy& e'], ['Busy e', 'const Broken& e'], ['...'], ['Broken& e', '...']])
      .map((type) => {
        // A jump out of a handler would leave its exception caught.
        const body = random.below(2) > 0 ? block({ ...place, isInHandler: true, targets: [] }) : '';
        return `catch (${type}) { a += ${type === '...' ? event() : 'e.code'}; ${body} }`;
      })
      .join(' ');
  const attempt = (outer: Place): string => {
    if (!outer.mayTry) return work(outer);
    const place = { ...outer, mayTry: kind !== 'coroutines' };
    return `try { ${block(place)} ${work(place)} } ${handlers(place)}`;
  };
  const loop = (place: Place): string => {
    const forms = ['for (int i = 0; i < 3; ++i) { # }', 'do { # } while (Chance());'];
    return random.pick(forms).replace('#', block(place));
  };
  // After a jump, only the variables that have not changed since setjmp have a defined value.
  const jumpTarget = (outer: Place): string => {
    if (outer.isInHandler) return work(outer);
    const [buffer, kept] = [`target${event()}`, `kept${event()}`];
    const place = { ...outer, targets: [...outer.targets, buffer] };
    const restore = `a = s[0] = s[1] = s[2] = ${kept}, b = c = 1, p = s;`;
    return `{ const unsigned ${kept} = a * 5 + 1; jmp_buf ${buffer};
if (setjmp(${buffer}) == 0) { ${block(place)} ${work(place)} } else { ${restore} } }`;
  };
  const simple = [
    work,
    (): string => `${random.pick(['Guard', 'CatchingGuard'])} g${event()}{a};`,
    (place: Place): string => (isCoroutine && !place.isInHandler ? 'co_yield a;' : 'Trace(b);'),
    (place: Place): string => {
      const failure = place.isInHandler ? 'throw;' : 'throw Busy{a};';
      return `if (Chance()) ${random.pick([leave, failure, 'break;', 'continue;', 'goto next;'])}`;
    },
  ];
  const nested = [
    ...(kind === 'functions with setjmp' ? [jumpTarget, jumpTarget, jumpTarget] : []),
    attempt,
    attempt,
    attempt,
    loop,
    loop,
    (place: Place): string => `if (Chance()) { ${block(place)} } else ${work(place)}`,
    (place: Place): string =>
      `switch (a % 3) { case 0: ${work(place)} case 1: { ${block(place)} } }`,
  ];
  function block(outer: Place): string {
    const place = { ...outer, depth: outer.depth + 1 };
    const isNested = (): boolean => random.below(4) >= outer.depth;
    const statement = (): string => random.pick(isNested() ? nested : simple)(place);
    return Array.from({ length: 1 + random.below(2) }, statement).join('\n');
  }

  return `${isCoroutine ? 'Task' : 'unsigned'} Body${seed}() {
unsigned a = Chance(), s[3] = {}, *p = s; unsigned long long b = a; double c = 1;
for (int round = 0; round < 3; ++round) { { ${block({ depth: 0, mayTry: true, isInHandler: false, targets: [] })} } next:; }
${leave}
}
unsigned Seed${seed}() { return ${isCoroutine ? 'Run' : ''}(Body${seed}()); }
`;
}

/** A program that prints one line for each seed from `first` on. */
export function generateProgram(kind: Kind, first: number, count: number): string {
  const seeds = Array.from({ length: count }, (_, index) => first + index);
  return `#include "support.h"
${seeds.map((seed) => definition(kind, seed)).join('\n')}
int main() {
${seeds.map((seed) => `Check("seed ${seed}", Seed${seed});`).join('\n')}
}
`;
}
