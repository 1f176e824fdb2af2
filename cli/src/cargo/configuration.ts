/** The settings of cargo's configuration that backtab has to follow too. */
import { isAbsolute, resolve } from 'node:path';
import { parse } from 'smol-toml';
import { outputOf } from '../../../builder/executables.ts';

/** The part of cargo's files that is read. */
interface Settings {
  build?: { rustc?: string; rustdoc?: string; jobs?: number | string };
  env?: Record<string, string | { value: string; force?: boolean; relative?: boolean }>;
}

/** The settings in effect, after the environment has overridden the files. */
export interface Configuration {
  readonly rustc: string;
  readonly rustdoc: string;
  readonly jobs: string | undefined;
  /** The table `[env]`, with the values that cargo gives to programs. */
  readonly variables: Readonly<Record<string, string>>;
}

/** Asks cargo. If the configuration is invalid, the user's command will report that. */
export function readConfiguration(args: readonly string[], env: NodeJS.ProcessEnv): Configuration {
  const given = args.filter(
    (word, index) => /^--config(=|$)/.test(word) || args[index - 1] === '--config',
  );
  const query = ['-Zunstable-options', ...given, 'config', 'get', '--show-origin'];
  const text =
    outputOf(['cargo', ...query], { ...env, RUSTC_BOOTSTRAP: '1', RUSTUP_AUTO_INSTALL: '0' }) ?? '';
  // A comment follows that lists cargo's variables, whose values may have several lines.
  const [toml = ''] = text.split(/^# The following/m);
  // cast: cargo documents these keys.
  const { build = {}, env: table = {} } = parse(toml) as Settings;

  /** The file that sets a key. An option has none. */
  const fileOf = (key: string): string | undefined => {
    const line = toml.split('\n').find((each) => each.startsWith(`${key} = `));
    return line?.split(' # ').findLast(isAbsolute);
  };
  const baseOf = (key: string): string => resolve(fileOf(key) ?? '.cargo/config.toml', '../..');
  const setting = (name: keyof typeof build): [value: string | undefined, base: string] => {
    const variable = env[`CARGO_BUILD_${name.toUpperCase()}`];
    const isOption = name in build && fileOf(`build.${name}`) === undefined;
    if (variable && !isOption) return [variable, '.'];
    return [build[name]?.toString(), baseOf(`build.${name}`)];
  };
  const tool = (name: 'rustc' | 'rustdoc'): string => {
    // Below `backtab cargo exec`, cargo's variable names our script.
    const variable = env[`BACKTAB_USER_${name.toUpperCase()}`] ?? env[name.toUpperCase()];
    const [path = name, base] = variable ? [variable, '.'] : setting(name);
    return path.includes('/') ? resolve(base, path) : path;
  };
  const variables = Object.entries(table).map(([name, entry]): [string, string] => {
    const { value, force, relative } = typeof entry === 'string' ? { value: entry } : entry;
    const own = relative ? resolve(baseOf(`env.${name}.value`), value) : value;
    return [name, force ? own : (env[name] ?? own)];
  });
  return {
    ...{ rustc: tool('rustc'), rustdoc: tool('rustdoc'), jobs: setting('jobs')[0] },
    variables: Object.fromEntries(variables),
  };
}
