/**
 * When `strict` looks again in Vitest and Jest. It judges what the set-up files and their `beforeAll` hooks set, and
 * nothing that a test file sets, since a test of a configuration parser may use any address.
 */
import { mainRealm } from '../nodejs/globals.ts';
import type { Lease } from './protocol.ts';
import { refuseLateStrays } from './variables/late-strays.ts';

/** Each set-up file loads its own copy of this module. */
const CURRENT = Symbol.for('backtab.set-up-check');

/** Whether the last check of this worker has passed. What has been set since then is left over from tests. */
const HAS_PASSED = Symbol.for('backtab.set-up-passed');

/** A runner's `beforeAll`. */
type AddHook = (hook: () => void) => void;

/** In Jest, `process.loadEnvFile` changes only the real variables, which a test's commands get. */
const environments = (): NodeJS.ProcessEnv[] => [...new Set([process.env, mainRealm.process.env])];

const copies = (): NodeJS.ProcessEnv[] => environments().map((env) => ({ ...env }));

/** That of one test file. */
export class SetUpCheck {
  readonly #lease: Lease;
  #earlier = Reflect.get(mainRealm, HAS_PASSED) === true ? copies() : [];
  #beforeAll: AddHook | undefined;

  private constructor(lease: Lease) {
    this.#lease = lease;
  }

  /** Must precede the user's set-up files. */
  static begin(lease: Lease): void {
    const isStrict = lease.targets.some(({ strict }) => strict);
    Reflect.set(globalThis, CURRENT, isStrict ? new SetUpCheck(lease) : undefined);
  }

  /** Undefined without `strict`. */
  static current(): SetUpCheck | undefined {
    // cast: only `begin` sets it.
    return Reflect.get(globalThis, CURRENT) as SetUpCheck | undefined;
  }

  /** Must precede the user's hooks. They run after the test file has been loaded. */
  beginHooks(beforeAll: AddHook): void {
    this.#beforeAll = beforeAll;
    beforeAll(() => void (this.#earlier = copies()));
  }

  /** Must follow the user's set-up files. @throws Error, which keeps the test file from loading */
  end(): void {
    this.#check();
    this.#beforeAll?.(() => this.#check());
  }

  #check(): void {
    Reflect.set(mainRealm, HAS_PASSED, false);
    for (const [index, env] of environments().entries())
      refuseLateStrays(this.#lease, env, this.#earlier[index]);
    Reflect.set(mainRealm, HAS_PASSED, true);
  }
}
