/** Writes the settings of PHP and of FPM, whose files have the same syntax. */
import type { Reader } from '../../shim/src/json.ts';
import { scalar } from '../../servers/src/read-options.ts';

/** Settings by name. A string is taken as it is, except for an expression such as `E_ALL & ~E_NOTICE`. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

const NAME = /^[\w.-]+(\[[\w.-]+\])?$/;
const ERROR_LEVELS = /^[ ~(]*E_[A-Z_]+([ &|^~()]+E_[A-Z_]+)*[ )]*$/;

/** Reads {@link Settings}. */
export const settings: Reader<unknown> = (value) => {
  for (const [name, member] of value.entries()) {
    if (!NAME.test(name)) throw member.error('this is not the name of a setting');
    scalar(member);
  }
};

/** The lines of a file. */
export function iniOf(all: Settings): string {
  return Object.entries(all)
    .map(([name, value]) => `${name} = ${written(value)}\n`)
    .join('');
}

function written(value: Settings[string]): string {
  if (typeof value === 'boolean') return value ? 'On' : 'Off';
  if (typeof value === 'number' || ERROR_LEVELS.test(value)) return String(value);
  return `"${value.replaceAll(/["$\\]/g, '\\$&')}"`;
}
