/** MariaDB's settings as its command line has them. */
import type { MariaDBOptions } from './server.ts';

/** The server takes `-` and `_` in a name alike. */
const plain = (name: string): string => name.replaceAll('-', '_');

/** The settings that are on if they are given. Their value is the name of a file. */
const NAMES_FILE = /^log_(bin|error)$/;

const OFF = /^(0|off|false)$/i;

/** The arguments for settings. */
export function argumentsOf(settings: MariaDBOptions['settings'] = {}): string[] {
  return Object.entries(settings).flatMap(([name, value]) => {
    // Many configurations turn it off, and this server does not know it.
    if (plain(name) === 'performance_schema' && OFF.test(String(value))) return [];
    if (typeof value !== 'boolean') return `--${name}=${value}`;
    if (NAMES_FILE.test(plain(name))) return `--${value ? '' : 'skip-'}${name}`;
    return `--${name}=${value ? 'ON' : 'OFF'}`;
  });
}

/** The value that `settings` or `args` give to a setting last. */
export function settingOf(
  { settings, args = [] }: MariaDBOptions,
  name: string,
): string | undefined {
  const words = [...argumentsOf(settings), ...args];
  const at = words.findLastIndex((word) => plain(word.split('=')[0] ?? '') === `__${name}`);
  if (at < 0) return undefined;
  return /=(.*)/s.exec(words[at] ?? '')?.[1] ?? words[at + 1] ?? '';
}

/** Whether `settings` or `args` turn a switch on. */
export function isOn(options: MariaDBOptions, name: string): boolean {
  return !OFF.test(settingOf(options, name) ?? 'off');
}
