/**
 * Scripts open an empty pop-up during a click, and assign its `location` later. That property cannot be replaced,
 * and such a window fires no `navigate` event, so they get a stand-in for the window.
 */
import { translated } from './intercept.ts';

const standIns = new WeakMap<object, Window>();

/** An object that acts as the pop-up, and respells the URLs that its `location` is given. */
export function standInFor(popUp: Window, spelling: (url: string) => string): Window {
  const respell = (names: readonly PropertyKey[]) => (name: PropertyKey, value: unknown) =>
    names.includes(name) ? translated(value, spelling) : value;
  const location = forward(() => popUp.location, respell(['href', 'assign', 'replace']));
  const standIn = standIns.get(popUp) ?? forward(() => popUp, respell(['location']), { location });
  standIns.set(popUp, standIn);
  return standIn;
}

/** The window as scripts know it. */
export function knownAs<T extends object>(real: T | null): T | Window | null {
  return real && (standIns.get(real) ?? real);
}

/** Makes the `source` of a pop-up's messages equal to its stand-in. */
export function showStandIns(): void {
  const { prototype } = MessageEvent;
  const original = Object.getOwnPropertyDescriptor(prototype, 'source');
  Object.defineProperty(prototype, 'source', {
    get(this: MessageEvent): object | null {
      // cast: this getter returns one.
      return knownAs(original?.get?.call(this) as MessageEventSource | null);
    },
  });
}

/** @param change - gets each value that is assigned to a property or passed to a method */
function forward<T extends object>(
  real: () => T,
  change: (name: PropertyKey, value: unknown) => unknown,
  replaced: Partial<T> = {},
): T {
  // cast: the traps make it one. The real object can get another origin, and then refuses a proxy's checks.
  return new Proxy(replaced as T, {
    get(own, name, standIn): unknown {
      const value: unknown = Reflect.get(Object.hasOwn(own, name) ? own : real(), name);
      if (value === real()) return standIn;
      if (typeof value !== 'function' || 'prototype' in value) return value;
      // The browser's methods accept only the real object.
      return new Proxy(value, {
        apply: (method, _receiver, args: unknown[]): unknown =>
          Reflect.apply(
            method,
            real(),
            args.map((one) => change(name, one)),
          ),
      });
    },
    set: (_own, name, value) => Reflect.set(real(), name, change(name, value)),
    has: (_own, name) => name in real(),
    defineProperty: (_own, name, property) => Reflect.defineProperty(real(), name, property),
    deleteProperty: (_own, name) => Reflect.deleteProperty(real(), name),
    getPrototypeOf: () => Reflect.getPrototypeOf(real()),
  });
}
