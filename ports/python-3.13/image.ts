/** Packs installed packages and their bytecode into an image. */
import { packTar } from 'modern-tar';
import { binary } from 'backtab/server';

/**
 * Compiles all modules below a directory. An image is read-only, so its bytecode needs no check. Like pip, this
 * passes over files that do not compile, such as templates.
 */
export const COMPILE_ALL = `import compileall, py_compile, sys
compileall.compile_dir(sys.argv[1], quiet=2, force=True, invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH)`;

/** A fixed time makes the image reproducible. Zip archives cannot hold one before 1980. */
const MODIFIED = new Date('2000-01-01T00:00:00Z');

/** @param files - By absolute path below `directory`. Those of directories end in a slash. */
export async function imageOf(
  files: Readonly<Record<string, Uint8Array>>,
  directory: string,
): Promise<Uint8Array<ArrayBuffer>> {
  // Imports read only bytecode, so that lies together.
  const keyOf = (path: string): string => `${path.endsWith('.pyc') ? 0 : 1}${path}`;
  const entries = Object.entries(files)
    .sort(([a], [b]) => (keyOf(a) < keyOf(b) ? -1 : 1))
    .map(([path, body]) => ({ name: path.slice(directory.length + 1), body }))
    .filter(({ name }) => name !== '')
    .map(({ name, body }) => {
      const type = name.endsWith('/') ? ('directory' as const) : ('file' as const);
      const mode = type === 'directory' || name.startsWith('bin/') ? 0o755 : 0o644;
      return { header: { name, type, mode, size: body.length, mtime: MODIFIED }, body };
    });
  const image = await binary.makeImage(new Uint8Array(await packTar(entries)));
  return new Uint8Array(await image.arrayBuffer());
}
