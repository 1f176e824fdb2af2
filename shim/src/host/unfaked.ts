/** The fake timers of Sinon, Jest and Vitest keep what they replace in their clock. */
interface Fake {
  readonly clock?: Readonly<Record<string, unknown>>;
}

/** The engine's own value of a global, also if a test has replaced it before this package was loaded. */
export function unfaked<Value extends object>(name: string, found: Value): Value {
  // cast: the original has the type of its replacement.
  return ((found as Fake).clock?.[`_${name}`] as Value | undefined) ?? found;
}
