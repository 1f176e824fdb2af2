/** `redis` stands for `@backtab/redis`. A name with a slash is a package's or a module's own. */
export function specifierOf(name: string): string {
  return name.includes('/') ? name : `@backtab/${name}`;
}
