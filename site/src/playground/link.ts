/**
 * A project as text for a URL's fragment: base64url of zlib of the JSON `{ version: 1, files, nodes }`.
 * Links are kept for years, so a later version must still read this one.
 */
import { DAMAGED_LINK, packText, unpackText } from '../packed-text.ts';
import { fileNameProblem, type Project, type SourceFile } from './project.ts';

/** The limit of the JSON. */
export const MAX_PROJECT_BYTES = 1_000_000;

/** @throws Error if the project is too large */
export async function encodeProject({ files, nodes }: Project): Promise<string> {
  const json = JSON.stringify({ version: 1, files, nodes });
  if (new Blob([json]).size > MAX_PROJECT_BYTES) {
    throw new Error('The project is larger than 1 MB, so it is not saved. Remove some text.');
  }
  return await packText(json);
}

/** @throws Error, with a sentence for the visitor, if the text is not from {@link encodeProject} */
export async function decodeProject(text: string): Promise<Project> {
  const value = await unpackText(text, MAX_PROJECT_BYTES)
    .then((json): unknown => JSON.parse(json))
    .catch((error: unknown) => {
      throw new Error(DAMAGED_LINK, { cause: error });
    });
  if (!isRecord(value)) throw new Error(DAMAGED_LINK);
  const { version, files, nodes } = value;
  if (typeof version === 'number' && version > 1) {
    throw new Error('This link is from a newer playground. Reload the page to update it.');
  }
  if (version !== 1 || typeof nodes !== 'string' || !Array.isArray(files) || files.length === 0) {
    throw new Error(DAMAGED_LINK);
  }
  const checked: SourceFile[] = [];
  for (const file of files) {
    const { name, text: source } = isRecord(file) ? file : {};
    if (typeof name !== 'string' || typeof source !== 'string') throw new Error(DAMAGED_LINK);
    const others = checked.map((other) => other.name);
    if (fileNameProblem(name, others) !== undefined) throw new Error(DAMAGED_LINK);
    checked.push({ name, text: source });
  }
  return { files: checked, nodes };
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
