import { gunzipIfNeeded } from '../tar/gunzip.ts';
import { nameDecoder } from '../tar/headers.ts';
import { listTar } from '../tar/read-tar.ts';
import { chunksOf, inOnePass } from './source.ts';

/** The paths of the files and links in a tar archive, which may be gzipped, as an image is. */
export async function listArchive(bytes: Uint8Array): Promise<string[]> {
  const tar = chunksOf(await gunzipIfNeeded(new Blob([new Uint8Array(bytes)]).stream()));
  const entries = await listTar(inOnePass(tar), nameDecoder('latin1'));
  return entries.filter(({ type }) => type !== 'directory').map(({ name }) => name);
}
