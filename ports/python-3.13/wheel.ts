/** Lays out a wheel as `pip install --target` does. */
import { binary, bytesOf, textOf, userFiles } from 'backtab/server';
import { supportOf } from './built-in.ts';
import { withoutCompiledCode } from './compiled-code.ts';
import { readZip } from './zip.ts';

const VERSION = [3, 13, 5];
const SHEBANG = '#!/usr/bin/python3';

/** The tags of wheels that this Python runs. */
const COMPATIBLE = /^(.*\.)?(py3(\d|1[0-3])?|cp313)(\..*)?-none-any$/;

/** Where the folders of a wheel's `.data` directory go. */
const DATA_FOLDERS = new Map(
  Object.entries({ purelib: '', platlib: '', data: '', scripts: 'bin/', headers: 'include/' }),
);

/** The error for a package that cannot be installed. */
export function refusal(message: string, cause?: unknown): Error {
  return Object.assign(new Error(message, { cause }), { code: 'EINVAL' });
}

/**
 * Returns the files that a wheel installs.
 *
 * @param name - What messages call it, until its own name is known.
 * @throws Error with the code `EINVAL` unless it is a whole wheel for this version, of pure Python or of a built-in library.
 */
export async function wheelTree(bytes: Uint8Array, name: string): Promise<userFiles.Tree> {
  const members = membersOf(bytes, name);
  const folder = [...members.keys()].find((path) => /^[^/]+\.dist-info\/WHEEL$/.test(path));
  if (folder === undefined) throw notAWheel(name);
  const stem = folder.replace('.dist-info/WHEEL', '');
  const textIn = async (file: string): Promise<string> =>
    textOf((await members.get(`${stem}.dist-info/${file}`)?.read()) ?? '');
  const isPure = await checkCompatibility(stem, await textIn('WHEEL'), await textIn('METADATA'));
  const tree: userFiles.Tree = new Map();
  for (const [path, entry] of members) {
    if (!userFiles.staysBelow(path))
      throw refusal(`${name} has the file ${path} outside its directory; get it from its authors`);
    const [, kind = '', rest = ''] = /^[^/]+\.data\/([^/]+)\/(.+)$/.exec(path) ?? [];
    const place = DATA_FOLDERS.get(kind);
    if (place === undefined) tree.set(path, entry);
    else tree.set(place + rest, kind === 'scripts' ? withOurInterpreter(entry) : entry);
  }
  for (const [command, script] of launchers(await textIn('entry_points.txt')))
    tree.set(`bin/${command}`, userFiles.entryOf(script));
  // A pure wheel runs on any machine, so its shared libraries are data.
  return isPure ? tree : withoutCompiledCode(tree);
}

/** A script whose first line names any Python, with the node's in its place. */
export function withOurInterpreter(entry: userFiles.Entry): userFiles.Entry {
  return {
    digest: entry.digest,
    async read() {
      const bytes = await entry.read();
      const start = new TextDecoder('latin1').decode(bytes.subarray(0, 4096));
      // pip writes the second form if the interpreter's path has spaces, or is long.
      const [head] = /^#!(.*python.*\r?|\/bin\/sh\n'''exec' .*python.*\n' ''')/i.exec(start) ?? [];
      if (head === undefined) return bytes;
      return binary.concatenate([bytesOf(SHEBANG), bytes.subarray(head.length)]);
    },
  };
}

/** The error for a file of another kind. */
export function notAWheel(name: string): Error {
  return refusal(
    `${name} is not a wheel; make one of a source archive with "pip wheel --no-deps", or check the URL`,
  );
}

function membersOf(bytes: Uint8Array, name: string): userFiles.Tree {
  if (textOf(bytes.subarray(16, 24)) === 'BACKTABI') {
    throw refusal(
      `${name} is an image, which is read on demand; give its URL, or in a cluster file write "archive": ["/packages=FILE"]`,
    );
  }
  if (textOf(bytes.subarray(0, 2)) !== 'PK') throw notAWheel(name);
  const damaged = (cause: unknown): never => {
    throw refusal(`${name} is damaged or incomplete; download it again`, cause);
  };
  try {
    const members = Array.from(readZip(bytes), ([path, entry]): [string, userFiles.Entry] => [
      path,
      { digest: entry.digest, read: () => entry.read().catch(damaged) },
    ]);
    return new Map(members);
  } catch (cause) {
    if (Reflect.get(Object(cause), 'code') !== 'ENOTSUP') return damaged(cause);
    throw refusal(
      `${name} is encrypted, or compressed with another method than deflate; unpack it, and give the directory`,
    );
  }
}

/** The values of a header, in the format of mail. */
function fields(text: string, key: string): string[] {
  const [headers = ''] = text.split(/\r?\n\r?\n/, 1);
  const matches = headers.matchAll(new RegExp(`^${key}:(.*)$`, 'gim'));
  return Array.from(matches, ([, value = '']) => value.trim());
}

/** Resolves to whether the wheel is of pure Python. */
async function checkCompatibility(stem: string, wheel: string, metadata: string): Promise<boolean> {
  const [format = '1.0'] = fields(wheel, 'Wheel-Version');
  if (Number.parseInt(format, 10) > 1) {
    throw refusal(
      `the wheel ${stem} has the format ${format}, and only 1 is known; install it with "pip install --target", and give the directory`,
    );
  }
  const tags = fields(wheel, 'Tag');
  const [tag = 'no tag'] = tags;
  const otherVersion = (what: string): Error =>
    refusal(
      `the wheel ${stem} is for ${what}, not for Python 3.13; choose a release that supports 3.13`,
    );
  if (!tags.some((each) => COMPATIBLE.test(each))) {
    if (tag.endsWith('-none-any')) throw otherVersion(tag);
    const { isBuiltIn, elsewhere } = await supportOf(stem);
    if (isBuiltIn) return false;
    const remedy = elsewhere
      ? `use ${elsewhere}, which has it`
      : 'use a wheel that ends in none-any.whl, or link its extension into the interpreter with a recipe';
    throw refusal(
      `the wheel ${stem} has compiled code for ${tag}, which cannot be loaded; ${remedy}`,
    );
  }
  const [required = ''] = fields(metadata, 'Requires-Python');
  if (!required.split(',').every(isSatisfied)) throw otherVersion(`Python ${required}`);
  return true;
}

/** Compares this version with a clause such as `>=3.9`. Like pip, it ignores one that it cannot read. */
function isSatisfied(clause: string): boolean {
  const match = /^\s*([<>]=?|[=!~]=)\s*(\d+(?:\.\d+)*)(\.\*)?/.exec(clause);
  const [, operator, digits = '', wildcard] = match ?? [];
  const wanted = digits.split('.').map(Number);
  const order = (length: number): number =>
    VERSION.slice(0, length)
      .map((part, index) => part - (wanted[index] ?? 0))
      .find((difference) => difference !== 0) ?? 0;
  const sign = order(wildcard === undefined ? VERSION.length : wanted.length);
  const results = new Map<string | undefined, boolean>(
    Object.entries({
      ...{ '<': sign < 0, '<=': sign <= 0, '>': sign > 0, '>=': sign >= 0 },
      ...{ '==': sign === 0, '!=': sign !== 0, '~=': sign >= 0 && order(wanted.length - 1) === 0 },
    }),
  );
  return results.get(operator) ?? true;
}

/** The scripts of the entry points, by command. */
export function launchers(entryPoints: string): [command: string, script: string][] {
  const sections = entryPoints.split(/^\s*(?=\[)/m);
  return sections
    .filter((section) => /^\[(console|gui)_scripts\]/.test(section))
    .flatMap((section) => [...section.matchAll(/^\s*(\w[^\s=/]*)\s*=\s*([\w.]+)\s*:\s*([\w.]+)/gm)])
    .map(([, command = '', module, callable = '']) => [
      command,
      `${SHEBANG}
import sys
from ${module} import ${callable.split('.')[0]}
if __name__ == "__main__":
    sys.exit(${callable}())
`,
    ]);
}
