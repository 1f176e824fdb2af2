/** Checks what a user has passed to `spawn`, apart from the node's description. */
import { isBlob, plainBytes, plainFiles, readBinary, readContents } from '../bytes.ts';
import { nodeFields } from '../common/description.ts';
import { startFields } from '../common/start-options.ts';
import { JsonValue, type Reader } from '../json.ts';
import { callback, lenientOptions, uncheckedFields, warnOfValue } from '../lenient-options.ts';
import type { SpawnOptions } from './options.ts';

const spawnFields = {
  ...uncheckedFields(...Object.keys(nodeFields), ...Object.keys(startFields)),
  ...uncheckedFields('program', 'files', 'imports', 'console', 'workerUrl'),
  ...uncheckedFields('isManaged', 'syncsFiles', 'tunnel', 'relay'),
  progress: callback,
};

const nestedFields = {
  terminal: uncheckedFields('stdin', 'stdout', 'stderr'),
  console: { ...uncheckedFields('columns', 'rows'), enterRawMode: callback },
  trace: uncheckedFields('packages', 'write'),
};

const mountFields = uncheckedFields('disk', 'archive', 'directory', 'readOnly');

/** A value of `args` or `env` that makes a useful text. */
const word: Reader<unknown> = (value) => {
  const { raw } = value;
  const isPlain = typeof raw === 'object' && raw?.toString === Object.prototype.toString;
  if (raw === undefined || raw === null || isPlain) throw value.wrong('a string');
};

function checkWords(
  value: JsonValue,
  words: readonly (readonly [string | number, unknown])[],
): void {
  for (const [key, raw] of words) {
    const member = value.below(key, raw);
    if ('then' in Object(raw)) throw member.wrong('a string');
    warnOfValue('spawn', member, word);
  }
}

function checkNested({ args, env, mounts, trace, ...others }: SpawnOptions): void {
  for (const [key, fields] of Object.entries(nestedFields)) {
    const given: unknown = Reflect.get({ ...others, trace }, key);
    if (typeof given === 'object') lenientOptions('spawn', given, fields, [key]);
  }
  if (trace) callback(new JsonValue(Reflect.get(Object(trace), 'write'), ['trace', 'write']));
  const list = new JsonValue(args ?? [], ['args']);
  if (!(Symbol.iterator in Object(list.raw))) throw list.wrong('an array');
  if (Array.isArray(list.raw)) checkWords(list, [...list.raw.entries()]);
  const variables = new JsonValue(env ?? {}, ['env']);
  if (typeof variables.raw === 'object' && !Array.isArray(variables.raw))
    checkWords(
      variables,
      variables.entries().map(([key, { raw }]) => [key, raw]),
    );
  else warnOfValue('spawn', variables, (value) => value.entries());
  if (Array.isArray(mounts) || !mounts) return;
  for (const [, mount] of new JsonValue(mounts, ['mounts']).entries()) {
    if (typeof mount.raw === 'string') continue;
    // Without a member that it knows, `spawn` would mount a temporary disk.
    if ('href' in Object(mount.raw)) throw mount.wrong('{ archive: URL } or { directory: URL }');
    mount.entries();
    lenientOptions<object>('spawn', Object(mount.raw) as object, mountFields, mount.path);
  }
}

function readProgram(program: unknown): SpawnOptions['program'] {
  const value = new JsonValue(program, ['program']);
  if (typeof program === 'string' || program instanceof URL) return program;
  const members = Object(program) as Readonly<Record<string, unknown>>;
  if (typeof members['href'] === 'string') return members['href'];
  // cast: only `adapt` makes such a value.
  if (typeof members['modules'] === 'object') return program as SpawnOptions['program'];
  return readBinary(value, "a URL, a path, or the program's bytes or Blob");
}

/**
 * Returns the options, with each kind of bytes as a Uint8Array or a Blob.
 *
 * @throws JsonError, a TypeError that names the option
 */
export function readSpawnOptions(options: SpawnOptions): SpawnOptions {
  new JsonValue(options, ['options']).entries();
  lenientOptions('spawn', options, spawnFields, []);
  // Pages in plain JavaScript say null for what they leave out.
  for (const key of ['shared', 'signal'] as const)
    startFields[key](new JsonValue(options[key] ?? undefined, [key]));
  checkNested(options);
  const given = Array.isArray(options.files) && options.files.length === 0 ? {} : options.files;
  const files = new JsonValue(given || {}, ['files'])
    .entries()
    .map(
      ([path, data]) => [path, path.endsWith('/') ? new Uint8Array() : readContents(data)] as const,
    );
  // The options may be inherited, or be those of a class.
  const known = Object.keys(spawnFields).filter((key) => key in options);
  return {
    ...Object.fromEntries(known.map((key) => [key, Reflect.get(options, key)])),
    ...(options.files && { files: Object.fromEntries(files) }),
    program: readProgram(options.program),
  };
}

/** Whether {@link withBlobsRead} has anything to do. */
export function hasBlobs({ program, files }: SpawnOptions): boolean {
  return [program, ...Object.values(files ?? {})].some(isBlob);
}

/** Resolves to the options with bytes in place of each Blob. */
export async function withBlobsRead(options: SpawnOptions): Promise<SpawnOptions> {
  const { program, files } = options;
  return {
    ...options,
    program: await plainBytes(program),
    ...(files && { files: await plainFiles(files) }),
  };
}
