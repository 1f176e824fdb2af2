/** Writes the settings of PHP and of FPM, whose files have the same syntax. */
import { read, type Reader } from 'backtab/server';

/**
 * Settings by name. A string is taken as it is, except for `On`, `Off` and an expression such as
 * `E_ALL & ~E_NOTICE`.
 */
export type Settings = Readonly<Record<string, string | number | boolean>>;

const NAME = /^[\w.-]+(\[[\w.-]+\])?$/;
const SWITCH = /^(on|off)$/i;
const NO_LEVELS = /^(|no|none|false|null)$/i;
const ERROR_REPORTING = /^(error_reporting|php_\w+\[error_reporting\])$/;
const LEVEL =
  /\bE_(ALL|PARSE|STRICT|RECOVERABLE_ERROR|(CORE_|COMPILE_|USER_)?(ERROR|WARNING)|(USER_)?(NOTICE|DEPRECATED))\b|-?\b\d+\b/g;

/** Reads {@link Settings}. */
export const settings: Reader<unknown> = (value) => {
  for (const [name, member] of value.entries()) {
    if (!NAME.test(name)) throw member.error('this is not the name of a setting');
    read.scalar(member);
    const { raw } = member;
    if (!ERROR_REPORTING.test(name) || typeof raw !== 'string') continue;
    // PHP takes any other text for 0, which hides all errors.
    if (!NO_LEVELS.test(raw) && !SWITCH.test(raw) && !isErrorLevels(raw))
      throw member.error(`expected error levels such as "E_ALL & ~E_NOTICE", found "${raw}"`);
  }
};

/** The lines of a file. */
export function iniOf(all: Settings): string {
  return Object.entries(all)
    .map(([name, value]) => `${name} = ${written(name, value)}\n`)
    .join('');
}

/** Those of the defaults that the text of a configuration file does not set. */
export function unsetIn(text: string, defaults: Settings): Settings {
  // What follows such a section applies only to some scripts.
  const [general = ''] = text.split(/^[ \t]*\[(?:PATH|HOST)=/im);
  const lines = [...general.matchAll(/^\s*([\w.-]+)[ \t]*=([^;\r\n]*)/gm)];
  // Each line with `zend_extension` loads one more.
  const isSet = ([name, value]: [string, Settings[string]]): boolean =>
    lines.some(
      ([, key, rest = '']) =>
        key === name && (name !== 'zend_extension' || rest.includes(String(value))),
    );
  return Object.fromEntries(Object.entries(defaults).filter((each) => !isSet(each)));
}

function written(name: string, value: Settings[string]): string {
  if (typeof value === 'boolean') return value ? 'On' : 'Off';
  if (typeof value === 'number') return String(value);
  const isEvaluated = SWITCH.test(value) || (ERROR_REPORTING.test(name) && isErrorLevels(value));
  if (isEvaluated && !name.startsWith('env[')) return value;
  return `"${value.replaceAll(/["$\\]/g, '\\$&')}"`;
}

/** Whether a text is an expression of numbers and `E_` constants. It then reduces to one operand. */
function isErrorLevels(text: string): boolean {
  const operation = /[~!]0|0[&|^]0|\(0\)/;
  let rest = text.replaceAll(LEVEL, '0').replaceAll(/[ \t]/g, '');
  while (operation.test(rest)) rest = rest.replace(operation, '0');
  return rest === '0';
}
