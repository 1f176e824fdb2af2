/** Runs `change` on the arguments before each call of a method or constructor of the browser. */
export function intercept<T extends object>(
  owner: T,
  name: keyof T,
  change: (args: unknown[], receiver: T) => void,
): void {
  const original = owner[name];
  if (typeof original !== 'function') return;
  owner[name] = new Proxy(original, {
    apply(target, receiver: T, args: unknown[]): unknown {
      change(args, receiver);
      return Reflect.apply(target, receiver, args);
    },
    construct(target, args: unknown[], newTarget): object {
      change(args, owner);
      // cast: constructors return objects.
      return Reflect.construct(target, args, newTarget) as object;
    },
  });
}

/** Runs `change` on the value before each assignment to a property of the browser. */
export function interceptSetter<T extends object>(
  owner: T,
  name: keyof T,
  change: (args: unknown[], receiver: T) => void,
): void {
  const property = Object.getOwnPropertyDescriptor(owner, name) ?? {};
  // cast: a setter's receiver is the object, and not its descriptor.
  intercept(property, 'set', (args, receiver) => change(args, receiver as T));
  Object.defineProperty(owner, name, property);
}

/** Parses a URL as this page or worker does. Some workers define a `document` for their libraries. */
export function resolved(url: string | URL): URL | null {
  return URL.parse(url, 'importScripts' in globalThis ? location.href : document.baseURI);
}

/** A URL argument after `translate`; the argument itself if that changes nothing. */
export function translated<T>(url: T, translate: (url: string) => string): T | string {
  if (url === '' || (typeof url !== 'string' && !(url instanceof URL))) return url;
  const absolute = resolved(url)?.href;
  if (absolute === undefined) return url;
  const result = translate(absolute);
  return result === absolute ? url : result;
}
