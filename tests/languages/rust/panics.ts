/** Generates Rust with panics, handlers, guards and loops, for panics-support.rs. */
import { Random } from '../../../shim/src/disk/testing/random.ts';

/** Where a statement stands. */
interface Place {
  readonly depth: number;
  /** A closure cannot leave the loop around it, nor await. */
  readonly isInLoop: boolean;
  readonly mayAwait: boolean;
}

/** A function that depends only on its seed. Every third is async, and so resumes inside its loops. */
function definition(seed: number): string {
  const random = new Random(seed);
  const isAsync = seed % 3 === 0;
  let events = 0;
  const event = (): number => ++events;
  const variable = (): string => random.pick(['a', 'b', 'c']);

  // The variables have three types, and stay in registers unless the optimizer loses sight of them.
  const work = (): string => `${variable()}.mix(work(${event()} ^ ${variable()}.bits()));`;
  const guard = (): string =>
    `let _guard = ${random.pick(['Guard', 'Guard', 'CatchingGuard'])}(&${variable()});`;
  const attempt = (place: Place): string => {
    const body = block({ ...place, isInLoop: false, mayAwait: false });
    const ending = random.pick([
      'resume_unwind(payload)',
      'if chance() { resume_unwind(payload) }',
      `${variable()}.mix(code_of(payload))`,
    ]);
    return `if let Err(payload) = catch_unwind(AssertUnwindSafe(|| { ${work()} ${body} ${work()} })) {
${random.below(2) > 0 ? block(place) : ''} ${ending} }`;
  };
  const simple = [
    work,
    work,
    guard,
    (): string => `${variable()}.mix(${event()});`,
    ({ mayAwait }: Place): string => (mayAwait ? 'pause().await;' : `trace(${variable()}.bits());`),
    ({ isInLoop }: Place): string =>
      `if chance() { ${isInLoop ? random.pick(['break', 'continue']) : `fail(${event()})`} }`,
  ];
  const nested = [
    attempt,
    attempt,
    attempt,
    (place: Place): string => `{ ${guard()} ${block(place)} }`,
    (place: Place): string =>
      `${random.pick(['for _ in 0..3', 'while chance()'])} { ${block({ ...place, isInLoop: true })} }`,
    (place: Place): string => `if chance() { ${block(place)} } else { ${work()} }`,
  ];
  function block(outer: Place): string {
    const place = { ...outer, depth: outer.depth + 1 };
    const isNested = (): boolean => random.below(3) >= outer.depth;
    const statement = (): string => random.pick(isNested() ? nested : simple)(place);
    return Array.from({ length: 1 + random.below(2) }, statement).join('\n');
  }

  const body = `let (a, b, c) = (Cell::new(start), Cell::new(1u64), Cell::new(2f64));
let (_a, _b, _c) = (Guard(&a), Guard(&b), Guard(&c));
${work()}
for _ in 0..rounds() { ${block({ depth: 0, isInLoop: true, mayAwait: isAsync })} }`;
  return `#[inline(never)]
fn seed_${seed}(start: u32) { ${isAsync ? `finish(async { ${body} })` : body} }
`;
}

/** A program that prints one line for each seed from `first` on. */
export function generateProgram(first: number, count: number): string {
  const seeds = Array.from({ length: count }, (_, index) => first + index);
  return `#![allow(unused)]
include!(${JSON.stringify(`${import.meta.dirname}/panics-support.rs`)});
${seeds.map(definition).join('\n')}
fn main() {
${seeds.map((seed) => `check("seed ${seed}", seed_${seed});`).join('\n')}
}
`;
}
