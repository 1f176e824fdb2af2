/**
 * A project as text for a URL's fragment: base64url of zlib of the JSON `{ version: 1, files, nodes }`.
 * Links are kept for years, so a later version must still read this one.
 */
import { fileNameProblem, type Project, type SourceFile } from './project.ts';

/** The limit of the JSON. A short link can expand to a thousand times its size. */
export const MAX_PROJECT_BYTES = 1_000_000;

const DAMAGED = 'This link is incomplete or corrupt. Ask its sender to copy all of it.';

/** @throws Error if the project is too large */
export async function encodeProject({ files, nodes }: Project): Promise<string> {
  const json = new Blob([JSON.stringify({ version: 1, files, nodes })]);
  if (json.size > MAX_PROJECT_BYTES) {
    throw new Error('The project is larger than 1 MB, so it is not saved. Remove some text.');
  }
  const compressed = json.stream().pipeThrough(new CompressionStream('deflate'));
  const bytes = new Uint8Array(await new Response(compressed).arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  return base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** @throws Error, with a sentence for the visitor, if the text is not from {@link encodeProject} */
export async function decodeProject(text: string): Promise<Project> {
  const value = await readJson(text).catch((error: unknown) => {
    throw new Error(DAMAGED, { cause: error });
  });
  if (!isRecord(value)) throw new Error(DAMAGED);
  const { version, files, nodes } = value;
  if (typeof version === 'number' && version > 1) {
    throw new Error('This link is from a newer playground. Reload the page to update it.');
  }
  if (version !== 1 || typeof nodes !== 'string' || !Array.isArray(files) || files.length === 0) {
    throw new Error(DAMAGED);
  }
  const checked: SourceFile[] = [];
  for (const file of files) {
    const { name, text: source } = isRecord(file) ? file : {};
    if (typeof name !== 'string' || typeof source !== 'string') throw new Error(DAMAGED);
    const others = checked.map((other) => other.name);
    if (fileNameProblem(name, others) !== undefined) throw new Error(DAMAGED);
    checked.push({ name, text: source });
  }
  return { files: checked, nodes };
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

async function readJson(text: string): Promise<unknown> {
  const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
  const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
  // In small pieces, since a decompressor expands each piece as a whole.
  let offset = 0;
  const input = new ReadableStream<BufferSource>({
    pull(output) {
      if (offset < bytes.length) output.enqueue(bytes.subarray(offset, (offset += 4096)));
      else output.close();
    },
  });
  const pieces: Uint8Array<ArrayBuffer>[] = [];
  let size = 0;
  const write = (piece: Uint8Array<ArrayBuffer>): void => {
    size += piece.length;
    if (size > MAX_PROJECT_BYTES) throw new RangeError('the project is too large');
    pieces.push(piece);
  };
  await input.pipeThrough(new DecompressionStream('deflate')).pipeTo(new WritableStream({ write }));
  return JSON.parse(await new Blob(pieces).text());
}
