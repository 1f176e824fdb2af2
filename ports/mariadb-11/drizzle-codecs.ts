/** Drizzle 1 leaves the conversion of values to each driver. */
import { codecFunctionOf } from '../shared/client/drizzle.ts';

/** The value of a binary column that Drizzle declares as a string. */
export const textOf = (value: string | Uint8Array): string =>
  typeof value === 'string' ? value : new TextDecoder('utf-8', { ignoreBOM: true }).decode(value);

const inUtc = (text: string): Date => new Date(`${text.replace(' ', 'T')}Z`);

/** Each conversion, with the types that need it. */
const conversions: readonly (readonly [(value: never) => unknown, string])[] = [
  [Number, 'serial bigint:number decimal:number'],
  [BigInt, 'bigint decimal:bigint'],
  [String, 'bigint:string'],
  [(value: number) => value === 1, 'boolean'],
  [(day: string) => new Date(day), 'date'],
  [inUtc, 'datetime timestamp'],
  [textOf, 'binary varbinary tinyblob blob mediumblob longblob'],
];

/** @param core - The module `drizzle-orm/mysql-core`. */
export function codecsOf(core: object): unknown {
  const codecs = conversions.flatMap(([normalize, types]) =>
    types.split(' ').map((type) => [type, { normalize }] as const),
  );
  return codecFunctionOf(core, 'refineGenericMySqlCodecs')(Object.fromEntries(codecs));
}
