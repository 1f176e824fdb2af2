/** An archive that a bundle has in several files, because hosts limit the size of each. */
import { concatenate } from '../../concatenate.ts';
import { ChangedError, piecesOf, type Source } from './source.ts';

/** The URL by which to mount an archive of `size` bytes, whose parts but the last have `partSize`. */
export function splitUrl(url: string, size: number, partSize: number): string {
  return `${url}#backtab-parts=${size},${partSize}`;
}

/** The URL of a part, counted from 0. Its contents must never change. */
export function partUrl(url: string, index: number): string {
  return `${url}.${index}.part`;
}

/** Joins the parts behind a {@link splitUrl}, and opens any other URL as it is. */
export function openParts(url: string, open: (url: string) => Source): Source {
  const match = /#backtab-parts=(\d+),([1-9]\d*)$/.exec(url);
  if (match === null) return open(url);
  const [size, partSize] = [Number(match[1]), Number(match[2])];
  const parts: (Source | undefined)[] = [];
  const measured = new Set<Source>();
  const source: Source = {
    detectsChanges: true,
    async read(offset, length, hasChecksums = false) {
      const pieces: Uint8Array[] = [];
      const end = Math.min(offset + length, size);
      for (let at = offset; at < end;) {
        const [index, start] = [Math.floor(at / partSize), at % partSize];
        const part = (parts[index] ??= open(partUrl(url.slice(0, match.index), index)));
        const wanted = Math.min(end - at, partSize - start);
        const piece = await part.read(start, wanted, hasChecksums);
        if (piece.length < wanted) throw new ChangedError();
        // Some hosts send their index.html in place of a file that is gone. Its size gives it away.
        if (!hasChecksums && !measured.has(part)) {
          const last = Math.min(partSize, size - index * partSize) - 1;
          if ((await part.read(last, 2)).length !== 1) throw new ChangedError();
          measured.add(part);
        }
        pieces.push(piece);
        at += wanted;
      }
      return concatenate(pieces);
    },
    readWhole: (consume) => consume(piecesOf(source)),
    reopen: () => openParts(url, open),
  };
  return source;
}
