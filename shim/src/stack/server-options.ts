/** The `options` of a server in a cluster file: JSON with variables, and with references to files. */
import { placeKeys, resourceKeys } from '../common/option-keys.ts';
import { JsonValue, string } from '../json.ts';
import { textOrBytes } from './text.ts';
import type { Expand } from './variables.ts';

/** Options by name. A reference has a path in a parsed file, and the contents in a plan. */
export type ServerOptions = Readonly<Record<string, unknown>>;

/** What to make of the parts of options that are not plain. */
interface Visitor {
  text(value: JsonValue, text: string): unknown;
  /** @param target - The value of the reference's only key. */
  reference(key: '$file' | '$dir', target: JsonValue): unknown;
}

/** No package has deeper options, and all that walks them is recursive. */
const MAX_DEPTH = 32;

/** Returns a copy of options whose strings and references have gone through a visitor. */
export function mapOptions(options: JsonValue, visitor: Visitor): ServerOptions {
  const members = (value: JsonValue): ServerOptions =>
    Object.fromEntries(value.entries().map(([key, member]) => [key, map(member)]));
  const map = (value: JsonValue): unknown => {
    const { raw, path } = value;
    if (typeof raw === 'string') return visitor.text(value, raw);
    if (typeof raw !== 'object' || raw === null) return raw;
    if (path.length > MAX_DEPTH) throw options.error('its values are nested too deeply');
    if (Array.isArray(raw)) return raw.map((item, index) => map(value.below(index, item)));
    const entries = value.entries();
    const [key, target] = entries.find(([each]) => each.startsWith('$')) ?? [];
    if (key === undefined || target === undefined) return members(value);
    if ((key === '$file' || key === '$dir') && entries.length === 1)
      return visitor.reference(key, target);
    throw target.error('expected {"$file": PATH} or {"$dir": PATH}, with no other key');
  };
  return members(options);
}

/** The options of `start` that a cluster file has as keys of the node, each with that key. */
const nodeKeys: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    [...placeKeys, ...resourceKeys, 'publish', 'args'].map((key) => [key, key]),
  ),
  ...{ from: 'seed', seed: 'seed', files: 'file', mounts: 'mount', cacheSize: 'cache' },
};

/**
 * Reads the options of a node.
 *
 * @param resolve - Returns the location of a path.
 * @param ontext - Is called for each string that may have variables.
 */
export function readServerOptions(
  value: JsonValue,
  resolve: (path: string) => string,
  ontext: (value: JsonValue, text: string) => void,
): ServerOptions {
  if (value.raw === undefined) return {};
  for (const [key, member] of value.entries()) {
    if (key === 'network') throw member.error('write this at the top of the file');
    if (Object.hasOwn(nodeKeys, key))
      throw member.error(`write this beside "server", as the node's key "${nodeKeys[key]}"`);
  }
  return mapOptions(value, {
    text(place, text) {
      ontext(place, text);
      return text;
    },
    reference: (key, target) => ({ [key]: resolve(string(target)) }),
  });
}

/** Turns the options of a plan into those for the package. */
export function finishOptions(options: ServerOptions, expand: Expand): ServerOptions {
  return mapOptions(new JsonValue(options), {
    text: (_, text) => expand(text),
    // cast: `loadPlan` has put the file's bytes there.
    reference: (key, { raw }) => (key === '$file' ? textOrBytes(raw as Uint8Array) : raw),
  });
}
