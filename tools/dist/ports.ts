/** Builds the ports that the SDK package has ready. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { prefixPlaceholder, type PortEntry } from '../../cli/src/toolchain/sdk-package.ts';
import { cache, root, toolchain } from './files.ts';

/** The libraries that most servers need. None of them depends on another port. */
export const commonPorts = ['libevent', 'libuv', 'lz4', 'openssl', 'sqlite', 'zlib', 'zstd'];

/** Debug information, which libuv asks for, would name the build directory. */
const flags = '-O2 -g0';

const prefix = join(cache, 'prefix');
const recipe = (name: string): string => join(root, 'ports/recipes', `${name}.sh`);

function port(...args: string[]): string {
  const env = {
    ...process.env,
    BACKTAB_PREFIX: prefix,
    CFLAGS: flags,
    CXXFLAGS: flags,
    // OpenSSL records when it was built, and takes 0 for "now".
    SOURCE_DATE_EPOCH: '1',
  };
  return execFileSync(join(root, 'backtab'), ['port', ...args], {
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
}

/** Builds a port unless it was built from this recipe and these headers; returns its files. */
function build(name: string): string[] {
  const record = join(prefix, 'share/backtab/ports', name);
  const stamp = join(cache, `${name}.inputs`);
  const inputs = createHash('sha256').update(flags);
  for (const file of [recipe(name), join(toolchain, 'stamps/sysroot')]) {
    inputs.update(readFileSync(file));
  }
  const digest = inputs.digest('hex');
  if (!existsSync(record) || !existsSync(stamp) || readFileSync(stamp, 'utf8') !== digest) {
    rmSync(stamp, { force: true });
    if (existsSync(record)) port('remove', name);
    port('add', name);
    writeFileSync(stamp, digest);
  }
  return readFileSync(record, 'utf8').trimEnd().split('\n');
}

/** The licence texts in a port's source. */
function licenseOf(name: string): string {
  const source = /^package=(\S+)$/m.exec(readFileSync(recipe(name), 'utf8'))?.[1] ?? name;
  const cwd = join(toolchain, 'sources', source);
  const files = globSync('{.,lib}/{LICENSE,COPYING}*', { cwd }).sort();
  if (files.length === 0) throw new Error(`the source of the port ${name} has no licence file`);
  return files.map((file) => `${file}:\n\n${readFileSync(join(cwd, file), 'utf8')}`).join('\n');
}

/**
 * Puts ports into an SDK package: their files into `ports/NAME`, their licences into `licenses`, and
 * the list of all ports, also of those that are not prebuilt, into `ports/index.json`.
 */
export function stagePorts(sdk: string, names: readonly string[]): void {
  mkdirSync(join(sdk, 'ports'));
  for (const name of names) {
    // Programs for a tab are of no use in the prefix.
    for (const file of build(name).filter((path) => !path.startsWith('bin/'))) {
      const content = readFileSync(join(prefix, file), 'latin1');
      const target = join(sdk, 'ports', name, file);
      mkdirSync(dirname(target), { recursive: true });
      const isText = !file.endsWith('.a');
      writeFileSync(
        target,
        isText ? content.replaceAll(prefix, prefixPlaceholder) : content,
        'latin1',
      );
    }
    writeFileSync(join(sdk, 'licenses', name), licenseOf(name));
  }
  const index = [...port('list').matchAll(/^(\S+) +(?:yes|no) +(.*)$/gm)].map(
    ([, name = '', about = '']): PortEntry => ({ name, about, isPrebuilt: names.includes(name) }),
  );
  writeFileSync(join(sdk, 'ports/index.json'), `${JSON.stringify(index, undefined, 2)}\n`);
}
