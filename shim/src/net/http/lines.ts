/**
 * Rewrites the lines of a message that RFC 9112 allows and llhttp refuses or misreads. llhttp stays
 * strict, so whatever is not rewritten here still has to pass it.
 */
import { HttpError } from './errors.ts';
import { valuesOf, type Field } from './message.ts';

const TOKEN = /[!#$%&'*+\-.^_`|~0-9A-Za-z]+/.source;
const QUOTED = /"(?:[\t !#-[\]-~\x80-\xff]|\\[\t -~\x80-\xff])*"/.source;
const SPACE = '[ \\t]*';
const EXTENSION = `${SPACE};(?:${SPACE}${TOKEN})?(?:${SPACE}=(?:${SPACE}(?:${TOKEN}|${QUOTED}))?)?`;
const CHUNK_LINE = RegExp(`^([0-9A-Fa-f]+)(?:${EXTENSION})*(${SPACE})(\\r?\\n)$`);

/**
 * Reads the line that starts a chunk (RFC 9112, section 7.1).
 *
 * @returns the chunk's size, and the line without its extensions
 * @throws HttpError
 */
export function readChunkLine(
  line: string,
  kind: 'request' | 'response',
): { readonly size: number; readonly plain: string } {
  const [, digits = '', padding, lineEnd = ''] = CHUNK_LINE.exec(line) ?? [];
  const size = parseInt(digits, 16);
  // Some servers pad the size, which the grammar does not allow and browsers accept.
  if (!Number.isSafeInteger(size) || (kind === 'request' && padding !== '')) {
    throw new HttpError('protocol', 'a chunk has an invalid size or extension');
  }
  return { size, plain: digits + lineEnd };
}

/** Whether the headers, as {@link FieldSection} has rewritten them, announce chunks. */
export function isChunked(headers: readonly Field[]): boolean {
  const codings = valuesOf(headers, 'transfer-encoding').flatMap(elementsOf);
  return codings.at(-1)?.toLowerCase() === 'chunked';
}

/** The lines of the headers or the trailers of one message. */
export class FieldSection {
  /** Whether the empty line has arrived. */
  isComplete = false;
  readonly #isResponse: boolean;
  /** The last field of a response, which the next line may continue. */
  #held: string | undefined;
  /** The response's first `Content-Length`. */
  #length: string | undefined;

  constructor(kind: 'request' | 'response') {
    this.#isResponse = kind === 'response';
  }

  /**
   * Takes a line with its end.
   *
   * @returns the text for llhttp
   * @throws HttpError
   */
  push(line: string): string {
    const hasReturn = line.endsWith('\r\n');
    const text = line.slice(0, hasReturn ? -2 : -1);
    // Browsers take a bare line feed for a line's end, and small servers rely on it.
    if (text.includes('\r') || !(hasReturn || this.#isResponse)) {
      throw new HttpError('protocol', 'a line does not end with CR LF');
    }
    if (isSpace(text[0])) {
      // A client must unfold a field, and a server may refuse it (RFC 9112, section 5.2).
      if (this.#held === undefined) throw new HttpError('protocol', 'a line begins with a space');
      const more = trimmed(text);
      if (more !== '') this.#held += ` ${more}`;
      return '';
    }
    const before = this.#held === undefined ? '' : this.#rewritten(this.#held);
    this.#held = undefined;
    this.isComplete = text === '';
    if (this.isComplete) return `${before}\r\n`;
    if (!this.#isResponse) return this.#rewritten(trimmed(text));
    // What follows must not complete the name.
    if (!text.includes(':')) throw new HttpError('protocol', 'a header has no colon');
    this.#held = trimmed(text);
    return before;
  }

  #rewritten(field: string): string {
    const [, name, list = ''] = /^(content-length|transfer-encoding):(.*)/i.exec(field) ?? [];
    if (name?.toLowerCase() === 'transfer-encoding') {
      return `${name}: ${elementsOf(list).join(', ')}\r\n`;
    }
    if (name === undefined || !this.#isResponse) return `${field}\r\n`;
    // llhttp rejects every repeated length, but browsers accept equal ones (RFC 9110, section 8.6).
    const lengths = list.split(',').map(trimmed);
    const isFirst = this.#length === undefined;
    this.#length ??= lengths[0];
    if (lengths.some((length) => length !== this.#length)) {
      throw new HttpError('protocol', 'it has conflicting Content-Length headers');
    }
    return isFirst ? `Content-Length: ${this.#length}\r\n` : '';
  }
}

/** Empty elements do not count (RFC 9110, section 5.6.1). */
function elementsOf(list: string): string[] {
  return list
    .split(',')
    .map(trimmed)
    .filter((element) => element !== '');
}

function isSpace(character: string | undefined): boolean {
  return character === ' ' || character === '\t';
}

/** `trim` would also remove the byte 0xa0, which can be part of a UTF-8 character. */
function trimmed(text: string): string {
  let [start, end] = [0, text.length];
  while (isSpace(text[start])) start++;
  while (end > start && isSpace(text[end - 1])) end--;
  return text.slice(start, end);
}
