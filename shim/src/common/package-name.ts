/** `redis` stands for `@backtab/redis`. A name with a slash is a package's or a module's own. */
export function specifierOf(name: string): string {
  return name.includes('/') ? name : `@backtab/${name}`;
}

/** The key under which a package's `validate` lists its own options. */
export const OWN_OPTIONS = Symbol.for('backtab.own-options');

/** Whether a server is the user's own module, or another's package. */
export const isForeign = (name: string): boolean => !specifierOf(name).startsWith('@backtab/');
