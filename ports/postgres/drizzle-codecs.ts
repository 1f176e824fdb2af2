/** Drizzle 1 leaves the conversion of values to each driver. */
import { codecFunctionOf, exportOf } from '../shared/client/drizzle.ts';

/** The part of a codec that reads the server's text inside JSON. */
interface Codec {
  readonly normalizeInJson?: unknown;
  readonly normalizeArrayInJson?: unknown;
}

/**
 * The client leaves as text what JSON does, so Drizzle's conversions for JSON fit its rows too.
 *
 * @param core - The module `drizzle-orm/pg-core`.
 */
export function codecsOf(core: object): unknown {
  const refine = codecFunctionOf(core, 'refineGenericPgCodecs');
  // cast: version 1 exports it with that function.
  const generic = exportOf(core, 'genericPgCodecs') as Record<string, Codec>;
  const call = (name: string, ...args: unknown[]): unknown => codecFunctionOf(core, name)(...args);
  const own: Record<string, object> = {};
  for (const [type, { normalizeInJson, normalizeArrayInJson }] of Object.entries(generic)) {
    own[type] = { normalize: normalizeInJson, normalizeArray: normalizeArrayInJson };
    // The client does not split these arrays, which have another delimiter.
    if (type.startsWith('geometry'))
      Object.assign(own[type], {
        normalizeArray: call('parseGeometryArrayAndNormalize', normalizeInJson),
        normalizeParamArray: exportOf(core, 'makeGeometryArray'),
      });
  }
  const toJson = (value: unknown): string =>
    JSON.stringify(value, (_, each: unknown) => (typeof each === 'bigint' ? String(each) : each));
  const json = {
    normalizeParam: toJson,
    normalizeParamArray: call('arrayCompatNormalizeInput', toJson, true),
  };
  const text = { normalize: String, normalizeArray: call('arrayCompatNormalize', String) };
  return refine({
    ...own,
    bytea: {},
    'bigint:string': text,
    json,
    jsonb: json,
  });
}
