/** The option `packages`: wheels, directories that pip has filled, and images. */
import { textOf, userFiles, type Files } from 'backtab/server';
import { warnOfReplaced } from './built-in.ts';
import { withoutCompiledCode } from './compiled-code.ts';
import { launchers, notAWheel, refusal, wheelTree, withOurInterpreter } from './wheel.ts';

/**
 * A wheel, a directory that `pip install --target` or `pip download` has filled, or an image of `makeImage`. Each
 * can be given by its path or URL. A wheel can also be given as bytes, and a directory as its files.
 */
export type PackageSource = string | URL | Uint8Array | Files;

/** What the option comes to. */
export interface Packages {
  /** The files for `/packages`. */
  readonly tree: userFiles.Tree;
  readonly images: readonly URL[];
}

/** Whether a source is mounted, and not copied. */
export function isImage(source: PackageSource): source is string | URL {
  return userFiles.isLocation(source) && userFiles.locate(source).pathname.endsWith('.img');
}

/** Reads the sources. A later one's files replace an earlier one's. */
export async function readPackages(sources: readonly PackageSource[]): Promise<Packages> {
  const trees = await Promise.all(
    sources.flatMap((source, index) => (isImage(source) ? [] : readOne(source, index))),
  );
  await warnOfReplaced(trees.flatMap((tree) => [...tree.keys()]));
  return {
    tree: new Map(trees.flatMap((tree) => [...tree])),
    images: sources.filter(isImage).map(userFiles.locate),
  };
}

async function readOne(source: PackageSource, index: number): Promise<userFiles.Tree> {
  if (ArrayBuffer.isView(source)) return await wheelTree(source, `packages[${index}]`);
  if (!userFiles.isLocation(source) || userFiles.isDirectory(userFiles.locate(source)))
    return await portable(userFiles.treeOf(source));
  const url = userFiles.locate(source);
  const remedy = 'give the path or URL of a wheel, since packages are not looked up by name';
  return await wheelTree(await userFiles.readWhole(url, remedy), userFiles.nameOf(url));
}

/** Replaces what pip has installed for its own machine, and installs the wheels at the top. */
async function portable(installed: userFiles.Tree): Promise<userFiles.Tree> {
  checkTop([...installed.keys()].filter((path) => !path.includes('/')));
  const tree: userFiles.Tree = new Map();
  for (const [path, entry] of withoutCompiledCode(installed)) {
    if (/^[^/]+\.(dist|egg)-info\/entry_points\.txt$/.test(path)) {
      // On Windows, pip makes programs of them.
      for (const [command, script] of launchers(textOf(await entry.read())))
        if (!installed.has(`bin/${command}`)) tree.set(`bin/${command}`, userFiles.entryOf(script));
    }
    if (/^[^/]+\.whl$/.test(path)) {
      for (const each of await wheelTree(await entry.read(), path)) tree.set(...each);
    } else tree.set(path, path.startsWith('bin/') ? withOurInterpreter(entry) : entry);
  }
  return tree;
}

/** @throws Error if the files at the top of a directory show that it would not give the intended libraries. */
function checkTop(names: readonly string[]): void {
  const wheels = new Map<string, string>();
  for (const name of names) {
    if (name === 'pyvenv.cfg')
      throw refusal('packages names a virtual environment; give its directory site-packages');
    if (/-\d.*\.tar\.gz$/.test(name)) throw notAWheel(name);
    const project = /^(.+?)-\d.*\.whl$/.exec(name)?.[1]?.toLowerCase().replaceAll('.', '_');
    if (project === undefined) continue;
    const other = wheels.get(project);
    if (other !== undefined)
      throw refusal(`${other} and ${name} are wheels of the same library; remove one of them`);
    wheels.set(project, name);
  }
}
