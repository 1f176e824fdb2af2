/** Checks the argument of `defineServer`. */
import { dictionary, JsonValue, string } from '../json.ts';
import { callback, lenientOptions, uncheckedFields, warnOfValue } from '../lenient-options.ts';
import type { ServerOptions } from './options.ts';
import type { Kind } from './recipe.ts';

const kindFields = {
  ...uncheckedFields('assets', 'options', 'recipe', 'check', 'imagesOf'),
  ...uncheckedFields('seeds', 'local', 'command', 'programKey', 'setUpKeys'),
};

/**
 * Returns the kind, with `options` if it has left them out. What only a start needs gets a warning, since a package
 * may use nothing but `spawn`.
 *
 * @throws JsonError
 */
export function readKind<Options extends ServerOptions>(kind: Kind<Options>): Kind<Options> {
  const value = new JsonValue(kind, ['kind']);
  value.entries();
  const member = (key: string): JsonValue => value.below(key, Reflect.get(kind, key));
  const [assets, options] = [member('assets'), member('options')];
  assets.entries();
  string(assets.below('name', Reflect.get(Object(assets.raw) as object, 'name')));
  if (options.raw) warnOfValue('defineServer', options, dictionary(callback));
  warnOfValue('defineServer', member('recipe'), callback);
  lenientOptions('defineServer', kind, kindFields, ['kind']);
  if (options.raw === Object(options.raw)) return kind;
  // The kind may be frozen, and its methods may use the private fields of a class.
  const get = (_: object, key: PropertyKey): unknown => {
    const own: unknown = Reflect.get(kind, key);
    if (key === 'options') return Object(own);
    return typeof own === 'function' ? own.bind(kind) : own;
  };
  // cast: it has all members of the kind.
  return new Proxy({}, { get }) as Kind<Options>;
}
