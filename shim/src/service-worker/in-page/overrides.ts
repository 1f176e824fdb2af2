/** CSS rules for single elements of a document, which leave its HTML as it is. */

/** The attributes that can decide an image's size. */
export const sizeAttributes = ['width', 'height', 'class', 'style', 'hidden'];

/** The rules of one document. */
export class Overrides {
  readonly #document: Document;
  readonly #rules: CSSStyleSheet;
  readonly #sizes: CSSStyleSheet;
  readonly #selectors = new Set<string>();
  readonly #links = new WeakMap<CSSStyleSheet, Element>();

  /** @param Sheet - the class of the document's own window */
  constructor(document: Document, Sheet: typeof CSSStyleSheet) {
    this.#document = document;
    this.#rules = new Sheet();
    this.#sizes = new Sheet();
  }

  /** Adds declarations, once, for all elements that have the same values of these attributes as this one. */
  async add(
    element: Element,
    attributes: readonly string[],
    declarations: () => Promise<string> | string,
  ): Promise<void> {
    const selector = selectorOf(element, attributes);
    if (this.#selectors.has(selector)) return;
    this.#selectors.add(selector);
    this.#rules.insertRule(`${selector} { ${await declarations()} }`);
    const { adoptedStyleSheets } = this.#document;
    if (!adoptedStyleSheets.includes(this.#rules))
      adoptedStyleSheets.push(this.#rules, this.#sizes);
  }

  /** Adds a sheet in place of that of a `<link>` element. */
  adopt(link: Element, sheet: CSSStyleSheet): void {
    this.#links.set(sheet, link);
    this.#document.adoptedStyleSheets.push(sheet);
  }

  /** Removes the sheets whose elements have gone. */
  dropRemoved(): void {
    const all = this.#document.adoptedStyleSheets;
    const kept = all.filter((sheet) => this.#links.get(sheet)?.isConnected ?? true);
    if (kept.length < all.length) this.#document.adoptedStyleSheets = kept;
  }

  /**
   * Chromium sizes a broken image in its own way, also if CSS has replaced its content. It ignores the size of
   * an inline one, and in quirks mode it makes one square whose width or height is `auto`. This finds those
   * images, and gives them values that mean the same for an image that has loaded.
   */
  keepImageSizes(): void {
    if (this.#selectors.size === 0 || 'mozInnerScreenX' in window) return;
    const rules = (probe: string, name: string, found: string, value: string): string[] => {
      this.#sizes.replaceSync(`img { ${probe} !important }`);
      return [...this.#document.images]
        .filter((image) => image.computedStyleMap().get(name)?.toString() === found)
        .map((image) => selectorOf(image, ['src', ...sizeAttributes]))
        .map((selector) => `${selector} { ${name}: ${value} !important }`);
    };
    const all = [
      ...rules('height: 0.5px', 'width', '0.5px', 'fit-content'),
      ...rules('width: 0.5px', 'height', '0.5px', 'fit-content'),
      ...rules('width: 0.5px', 'display', 'inline', 'inline-block'),
    ];
    this.#sizes.replaceSync(all.join(''));
  }
}

function selectorOf(element: Element, attributes: readonly string[]): string {
  const conditions = attributes.map((name) => {
    const value = element.getAttribute(name);
    return value === null ? `:not([${name}])` : `[${name}="${CSS.escape(value)}"]`;
  });
  return CSS.escape(element.localName) + conditions.join('');
}
