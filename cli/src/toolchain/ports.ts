/** `backtab port` for the ports that the SDK package has ready. ports/port.sh does all else. */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ToolError } from '../errors.ts';
import { thisPlatform } from '../platform.ts';
import { findSdk, prefixPlaceholder, type PortEntry } from './sdk-package.ts';

/** A port is installed if this file lists its files. */
const recordOf = (prefix: string, name: string): string =>
  join(prefix, 'share/backtab/ports', name);

function write(path: string, content: string | Buffer): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}

function install(from: string, prefix: string, name: string): void {
  const platform = thisPlatform();
  // Paths in the files of pkg-config are split at spaces.
  const written = platform.withSlashes(prefix).replaceAll(' ', '\\ ');
  const files = readdirSync(from, { recursive: true, encoding: 'utf8' })
    .filter((file) => statSync(join(from, file)).isFile())
    .map((file) => platform.withSlashes(file));
  for (const file of files) {
    const content = readFileSync(join(from, file));
    const namesPrefix = content.includes(prefixPlaceholder);
    write(
      join(prefix, file),
      namesPrefix ? content.toString().replaceAll(prefixPlaceholder, () => written) : content,
    );
  }
  write(recordOf(prefix, name), `${files.join('\n')}\n`);
}

function list(ports: readonly PortEntry[], prefix: string): void {
  const row = (name: string, installed: string, prebuilt: string, about: string): string =>
    `${name.padEnd(10)} ${installed.padEnd(10)} ${prebuilt.padEnd(9)} ${about}`;
  const word = (value: boolean): string => (value ? 'yes' : 'no');
  const rows = ports.map(({ name, about, isPrebuilt }) =>
    row(name, word(existsSync(recordOf(prefix, name))), word(isPrebuilt), about),
  );
  console.log([row('PORT', 'INSTALLED', 'PREBUILT', 'DESCRIPTION'), ...rows].join('\n'));
}

/**
 * Does as much of `backtab port ARGS` as the SDK package allows.
 *
 * @param root the directory of the package `backtab`
 * @returns the arguments for ports/port.sh, or undefined if nothing is left to do
 */
export function usePrebuiltPorts(
  root: string,
  prefix: string,
  args: readonly string[],
): readonly string[] | undefined {
  const sdk = findSdk(root);
  if (sdk === undefined) return args;
  const directory = join(sdk.directory, 'ports');
  // cast: written by tools/dist/ports.ts.
  const ports = JSON.parse(readFileSync(join(directory, 'index.json'), 'utf8')) as PortEntry[];
  const [command, ...names] = args;
  if (command === 'list' && names.length === 0) {
    list(ports, prefix);
    return undefined;
  }
  const hasOwnFlags = process.env['CFLAGS'] !== undefined || process.env['CXXFLAGS'] !== undefined;
  if (command !== 'add' || names.length === 0 || hasOwnFlags) return args;
  const entries = names.map((name) => ports.find((port) => port.name === name));
  const unknown = names.find((_, index) => entries[index] === undefined);
  if (unknown !== undefined) {
    throw new ToolError(
      `there is no port "${unknown}"; "backtab port list" shows the available ones`,
    );
  }
  const left = names.filter((_, index) => entries[index]?.isPrebuilt !== true);
  for (const name of names.filter((each) => !left.includes(each))) {
    if (existsSync(recordOf(prefix, name))) console.error(`backtab: ${name} is already installed`);
    else install(join(directory, name), prefix, name);
  }
  return left.length === 0 ? undefined : ['add', ...left];
}
