/** Builds the object of `node.exports`, in the shape that jco gives a component's exports. */
import { camelCase } from '../abi/wit.ts';
import type { InterfacesDescription, Place } from '../wasi/interfaces/calls.ts';
import type { Resources } from './resources.ts';

type Call = (index: number, args: unknown[]) => Promise<unknown>;

/** Also replaces what a function has by itself, such as `name`. */
function define(owner: object, key: string, value: unknown, enumerable = true): void {
  Reflect.defineProperty(owner, key, { value, enumerable, writable: true, configurable: true });
}

/** @param call - Calls the export with this index. */
export function makeExports(
  { exports, classes }: InterfacesDescription,
  resources: Resources,
  call: Call,
): object {
  const root = {};
  const interfaces = new Map<string, object>([['', root]]);
  const ownerOf = ({ from }: Place): object => {
    const owner = interfaces.get(from) ?? {};
    interfaces.set(from, owner);
    return owner;
  };
  for (const place of classes) {
    const { from, key, resource } = place;
    const index = exports.findIndex(
      (each) => each.kind === 'constructor' && each.from === from && each.key === key,
    );
    // With `new`, the promise takes the place of `this`.
    const Class = function (...args: unknown[]): Promise<unknown> {
      if (index === -1) throw new TypeError(`${key} has no constructor`);
      return call(index, args);
    };
    Class.prototype = resources.prototypeOf(resource);
    define(Class, 'name', key, false);
    // Another interface may use the resource under another name.
    if (!Object.hasOwn(resources.prototypeOf(resource), 'constructor'))
      define(resources.prototypeOf(resource), 'constructor', Class, false);
    define(ownerOf(place), key, Class);
  }
  for (const [index, place] of exports.entries()) {
    const { kind, key, member } = place;
    const owner = ownerOf(place);
    const plain = (...args: unknown[]): Promise<unknown> => call(index, args);
    if (kind === 'function') define(owner, key, plain);
    if (kind !== 'static' && kind !== 'method') continue;
    // cast: a component exports a resource before its functions.
    const Class = Reflect.get(owner, key) as { prototype: object };
    function method(this: unknown, ...args: unknown[]): Promise<unknown> {
      return call(index, [this, ...args]);
    }
    if (kind === 'static') define(Class, member, plain, false);
    else define(Class.prototype, member, method, false);
  }
  interfaces.delete('');
  for (const [name, members] of interfaces) {
    if (name.includes(':')) define(root, name, members);
    else define(root, camelCase(name.toLowerCase()), members);
  }
  for (const [name, members] of interfaces) {
    const alias = camelCase(name.replaceAll(/.*\/|@.*/g, '').toLowerCase());
    if (!Object.hasOwn(root, alias)) define(root, alias, members);
  }
  return root;
}

/** Resolves a promise to a value, also if WIT has given it a function `then`, which the promise would call. */
export function fulfil<Value>(resolve: (value: Value) => void, value: Value): void {
  const then: unknown = Reflect.get(Object(value), 'then');
  if (typeof then !== 'function') {
    resolve(value);
    return;
  }
  // cast: only an object has a function.
  const object = value as object;
  const own = Object.getOwnPropertyDescriptor(object, 'then');
  define(object, 'then', undefined);
  resolve(value);
  if (own) Object.defineProperty(object, 'then', own);
  else Reflect.deleteProperty(object, 'then');
}
