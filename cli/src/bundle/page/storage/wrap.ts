/** The global object of a page or a worker. */
export type Realm = typeof globalThis;

/** Calls the browser's own function, by default with the caller's receiver. */
export type Call<Result> = (receiver?: unknown) => Result;

/** Puts `around` in place of a method or a getter, if the browser has that. It may change the arguments. */
export function wrap<Owner extends object, Result>(
  owner: Owner,
  name: string,
  around: (call: Call<Result>, receiver: Owner, args: unknown[]) => Result,
): void {
  const property = Object.getOwnPropertyDescriptor(owner, name);
  if (property === undefined) return;
  const part = 'get' in property ? 'get' : 'value';
  // cast: the caller knows what the browser's function returns.
  const original = Reflect.get(property, part) as (...args: unknown[]) => Result;
  const wrapped = new Proxy(original, {
    apply: (_target, receiver: Owner, args: unknown[]) =>
      around((chosen = receiver) => original.apply(chosen, args), receiver, args),
  });
  Object.defineProperty(owner, name, { [part]: wrapped });
}
