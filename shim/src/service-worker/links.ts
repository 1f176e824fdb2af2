/**
 * Changes the links of a page on its way to the browser. Its program means its own server by `/login`,
 * and that is elsewhere in the browser.
 */
import { Tokenizer } from 'htmlparser2';
import { binaryString, bytesOf } from '../net/http/byte-strings.ts';

/** Attributes that a page may be left by, and `src` for frames. */
const linkAttributes = ['href', 'src', 'action', 'formaction'];

/** What precedes the address in a header `Refresh` and in the element that stands for one. */
const REFRESH = /^[\s\d.]*[;,]\s*(?:url\s*=\s*)?['"]?/i;

/** A URL that starts at the root of its server. */
const ROOT_PATH = /^\s*\/(?![/\\])/;

/** The values of `<meta name="referrer">` with which a page sends no referrer. The last two are obsolete. */
const NO_REFERRER = /^(no-referrer|never|none)$/i;

/** The first byte of a byte order mark of UTF-16. */
const UTF_16 = /^[\xfe\xff]/;

/** The tags that are added to a page that may run scripts. */
export interface Additions {
  /** Goes before the page's own scripts and policies, but after an early `<meta charset>`. */
  readonly script: string;
  /**
   * Maps root paths to the site's URL, so that each module has one URL and runs once. Goes before the
   * first module, unless that has a root path itself: its relative imports then have root paths too.
   * A page with its own import map gets none, because Firefox accepts only one.
   */
  readonly importMap: string;
}

/** An attribute, and the place of its value in the page. */
interface Attribute {
  readonly name: string;
  value?: { readonly start: number; readonly end: number };
}

/** Changes the address that such a value names. */
export function changeRefresh(value: string, change: (url: string) => string): string {
  const [before] = REFRESH.exec(value) ?? [];
  return before === undefined ? value : before + change(value.slice(before.length));
}

/**
 * The page with `change` applied to the addresses of its links, and with the additions. All else stays as it is, byte by byte,
 * whatever its encoding; nothing is held back but a tag that is not complete.
 *
 * @param change - gets an address as the page has it, character references included
 */
export function changeLinks(
  page: ReadableStream<Uint8Array<ArrayBuffer>>,
  change: (url: string) => string,
  additions?: Additions,
): ReadableStream<Uint8Array<ArrayBuffer>> {
  const changer = new LinkChanger(change, additions);
  return page.pipeThrough(
    new TransformStream<Uint8Array<ArrayBuffer>, Uint8Array<ArrayBuffer>>({
      transform: (chunk, controller) => controller.enqueue(changer.write(chunk)),
      flush: (controller) => controller.enqueue(changer.end()),
    }),
  );
}

class LinkChanger {
  readonly #change: (url: string) => string;
  readonly #tokenizer: Tokenizer;
  /** What has been read, but not been passed on. */
  #text = '';
  /** Its place in the page. */
  #start = 0;
  /** What has been changed before that, ready to be passed on. */
  #changed = '';
  /** The start tag that is being read. */
  #tag = '';
  #attributes: Attribute[] = [];
  /** The additions that are still to be made. */
  #script: string;
  #importMap: string;
  #hasImportMap = false;

  constructor(change: (url: string) => string, additions: Additions | undefined) {
    this.#change = change;
    this.#script = additions?.script ?? '';
    this.#importMap = additions?.importMap ?? '';
    const passed = (_start: number, end: number): void => this.#pass(end);
    const ignored = (): void => undefined;
    this.#tokenizer = new Tokenizer(
      { decodeEntities: false },
      {
        ontext: passed,
        oncomment: passed,
        onopentagname: (start, end) => {
          this.#pass(start - '<'.length);
          this.#tag = this.#slice(start, end).toLowerCase();
          this.#attributes = [];
        },
        onclosetag: passed,
        onattribname: (start, end) =>
          this.#attributes.push({ name: this.#slice(start, end).toLowerCase() }),
        onattribdata: (start, end) => {
          const attribute = this.#attributes.at(-1);
          if (attribute !== undefined)
            attribute.value = { start: attribute.value?.start ?? start, end };
        },
        onattribend: ignored,
        onattribentity: ignored,
        oncdata: ignored,
        ondeclaration: ignored,
        onend: ignored,
        onopentagend: () => this.#endTag(),
        onprocessinginstruction: ignored,
        onselfclosingtag: () => this.#endTag(),
        ontextentity: ignored,
      },
    );
  }

  write(chunk: Uint8Array): Uint8Array<ArrayBuffer> {
    const text = binaryString(chunk);
    // Two bytes of a character in UTF-16 can look like the start of a tag.
    if (this.#start === 0 && UTF_16.test(this.#text + text)) this.#script = this.#importMap = '';
    this.#text += text;
    this.#tokenizer.write(text);
    return this.#take();
  }

  end(): Uint8Array<ArrayBuffer> {
    this.#pass(this.#start + this.#text.length);
    return this.#take();
  }

  #slice(start: number, end: number): string {
    return this.#text.slice(start - this.#start, end - this.#start);
  }

  /** Passes on what is before a place in the page. */
  #pass(end: number): void {
    this.#changed += this.#slice(this.#start, end);
    this.#text = this.#text.slice(end - this.#start);
    this.#start = end;
  }

  /** The value of an attribute of the current tag, in lower case. */
  #valueOf(wanted: string): string {
    const value = this.#attributes.find(({ name }) => name === wanted)?.value;
    return value === undefined ? '' : this.#slice(value.start, value.end).trim().toLowerCase();
  }

  #endTag(): void {
    const tag = this.#tag;
    const isPolicy = this.#valueOf('http-equiv') === 'content-security-policy';
    if (isPolicy || !['html', 'head', 'meta', 'title'].includes(tag)) {
      this.#changed += this.#script;
      this.#script = '';
    }
    const type = tag === 'script' ? this.#valueOf('type') : '';
    const isModule =
      type === 'module' || (tag === 'link' && this.#valueOf('rel') === 'modulepreload');
    const url = this.#valueOf(tag === 'script' ? 'src' : 'href');
    if (isModule && !ROOT_PATH.test(url) && this.#importMap !== '') {
      this.#changed += this.#importMap;
      this.#hasImportMap = true;
    }
    if (isModule || type === 'importmap') this.#importMap = '';
    // The service worker answers for a script at its root path too, and imports use that spelling.
    const keepsUrl = ROOT_PATH.test(url) && (isModule ? !this.#hasImportMap : tag === 'script');
    if (!keepsUrl) for (const attribute of this.#attributes) this.#changeAttribute(attribute);
  }

  #changeAttribute({ name, value: place }: Attribute): void {
    if (place === undefined) return;
    const { start, end } = place;
    const value = this.#slice(start, end);
    let changed = value;
    if (linkAttributes.includes(name)) changed = this.#change(value);
    if (name === 'content') changed = this.#changeContent(value);
    if (changed === value) return;
    this.#pass(start);
    this.#changed += changed;
    this.#text = this.#text.slice(value.length);
    this.#start = end;
  }

  #changeContent(value: string): string {
    // Without a referrer, the page's own forms would be refused. Other sites still get none.
    if (this.#tag === 'meta' && this.#valueOf('name') === 'referrer')
      return value.replace(NO_REFERRER, 'same-origin');
    return changeRefresh(value, this.#change);
  }

  #take(): Uint8Array<ArrayBuffer> {
    const bytes = bytesOf(this.#changed);
    this.#changed = '';
    return bytes;
  }
}
