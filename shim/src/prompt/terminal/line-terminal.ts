import { FitAddon } from '@xterm/addon-fit';
import { Terminal, type IMarker } from '@xterm/xterm';
import { addStyles, themeOf } from './appearance.ts';
import { LineEditor } from './line-editor.ts';

/** What a {@link LineTerminal} tells its owner. */
export interface LineTerminalEvents {
  /** Takes typed and pasted keys in place of {@link LineTerminal.type}. */
  onKeys?(keys: string): void;
  /** A line was entered; the text is without its line end. */
  onLine(line: string): void;
  /** Ctrl-D was pressed on an empty line. */
  onEndOfInput(): void;
  /** The number of columns or rows has changed. */
  onResize?(columns: number, rows: number): void;
}

/**
 * A terminal that shows a program's output and, when given events, lets a person type lines for
 * its input.
 *
 * The page plays the part of the kernel's terminal driver: it echoes and edits the line, and hands
 * it over when it is complete. What is being typed always stands behind the last output: when the
 * program prints in between, the line is taken away and drawn again below. A program
 * with processes has a terminal driver in its kernel, and gets the keys as they are: see
 * {@link LineTerminal.setRaw}.
 */
export class LineTerminal {
  readonly #terminal: Terminal;
  readonly #events: LineTerminalEvents | undefined;
  /** Removes the listeners on the page, which would keep a disposed terminal alive. */
  readonly #listeners = new AbortController();
  #editor = new LineEditor();
  /** Where on the screen the typed line begins; absent while nothing is typed. */
  #origin: { readonly marker: IMarker; readonly column: number } | undefined;
  /** The typed line as it is on the screen, left of the cursor and from it on. */
  #shown = { before: '', after: '' };
  /** Takes the keys instead of the editor, in raw mode. */
  #onKeys: ((keys: string) => void) | undefined;
  /** Settles when everything asked for so far is on the screen. */
  #drawn: Promise<void> = Promise.resolve();
  /** The output of the last step in the queue, until that step begins. */
  #batch: (Uint8Array | string)[] | undefined;

  /**
   * @param element - where it is put; it takes that element's font size, and follows its size and color
   * @param label - what assistive technology calls it
   */
  constructor(element: HTMLElement, label: string, events?: LineTerminalEvents) {
    this.#events = events;
    const { signal } = this.#listeners;
    addStyles(element, signal);
    this.#terminal = new Terminal({
      convertEol: true,
      cursorBlink: events !== undefined && !matchMedia('(prefers-reduced-motion)').matches,
      cursorInactiveStyle: events === undefined ? 'none' : 'outline',
      disableStdin: events === undefined,
      fontFamily: 'ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace',
      fontSize: parseFloat(getComputedStyle(element).fontSize) || 14,
      lineHeight: 1.15,
      minimumContrastRatio: 4.5,
    });
    const fit = new FitAddon();
    this.#terminal.loadAddon(fit);
    this.#terminal.open(element);
    this.#terminal.textarea?.setAttribute('aria-label', label);
    this.#terminal.onResize(({ cols, rows }) => events?.onResize?.(cols, rows));
    const adapt = (): void => {
      // A hidden terminal would shrink to nothing, and lose its lines.
      if (element.clientWidth === 0) return;
      this.#terminal.options.theme = themeOf(element);
      fit.fit();
    };
    adapt();
    element.addEventListener('transitionend', adapt, { signal });
    const sizes = new ResizeObserver(adapt);
    sizes.observe(element);
    signal.addEventListener('abort', () => sizes.disconnect());
    this.#terminal.attachCustomKeyEventHandler((event) => !this.#belongsToBrowser(event));
    if (events !== undefined)
      this.#terminal.onData((keys) => (events.onKeys ? events.onKeys(keys) : this.type(keys)));
  }

  /** Frees the terminal, once all output is on the screen. */
  dispose(): void {
    this.#listeners.abort();
    void this.#drawn.then(() => this.#terminal.dispose());
  }

  get size(): { columns: number; rows: number } {
    return { columns: this.#terminal.cols, rows: this.#terminal.rows };
  }

  /** Aborts when the terminal is disposed. */
  get disposed(): AbortSignal {
    return this.#listeners.signal;
  }

  /** The text on the screen and above it, with wrapped lines joined. */
  get text(): string {
    const buffer = this.#terminal.buffer.active;
    const rows = Array.from({ length: buffer.length }, (_, index) => buffer.getLine(index));
    const texts = rows.map(
      (row) => (row?.isWrapped ? '' : '\n') + (row?.translateToString(true) ?? ''),
    );
    return texts.join('').replace(/^\n/, '').trimEnd();
  }

  /** It is a choice, because in that mode the terminal cannot take text from emoji pickers and the like. */
  setScreenReader(isOn: boolean): void {
    this.#terminal.options.screenReaderMode = isOn;
  }

  /** Whether text has been typed, but not yet entered. */
  get hasUnsentLine(): boolean {
    return this.#editor.text !== '';
  }

  /** Enters raw mode, where keys go to `onKeys` without echo or editing; undefined leaves it. */
  setRaw(onKeys: ((keys: string) => void) | undefined): void {
    const { before, after } = this.#editor;
    this.#onKeys = onKeys;
    void this.#queue(async () => {
      await this.#erase();
      this.#terminal.options.convertEol = onKeys === undefined;
    });
    if (onKeys === undefined) return;
    // What was typed ahead moves from the editor to the program.
    this.#editor = new LineEditor();
    if (before + after !== '') onKeys(before + after);
  }

  /** Shows output of the program; settles when it is on the screen. */
  write(output: Uint8Array | string): Promise<void> {
    // Each step costs a timer, which would limit a program to a few hundred writes a second.
    if (this.#batch === undefined) {
      const batch: (Uint8Array | string)[] = [];
      void this.#queue(async () => {
        if (this.#batch === batch) this.#batch = undefined;
        const { before, after } = this.#shown;
        await this.#erase();
        await Promise.all(batch.map((each) => this.#put(each)));
        await this.#draw(before, after);
      });
      this.#batch = batch;
    }
    this.#batch.push(output);
    return this.#drawn;
  }

  /** Takes keys as if they had been typed; `\r` is Enter. */
  type(keys: string): void {
    if (this.#onKeys !== undefined) {
      this.#onKeys(keys);
      return;
    }
    for (const event of this.#editor.feed(keys)) {
      switch (event.type) {
        case 'changed': {
          const { before, after } = this.#editor;
          void this.#queue(() => this.#redraw(before, after));
          break;
        }
        case 'line':
          void this.#queue(async () => {
            await this.#redraw(event.line, '');
            await this.#put('\n');
            this.#forget();
            this.#events?.onLine(event.line);
          });
          break;
        case 'end-of-input':
          // It must not overtake a line that is still being drawn.
          void this.#drawn.then(() => this.#events?.onEndOfInput());
          break;
      }
    }
  }

  focus(): void {
    this.#terminal.focus();
  }

  /**
   * Keys that the terminal must leave alone: copying a selection, and Tab, which moves the focus. In
   * raw mode shells complete names with Tab, and Shift-Tab remains as the way out. The line editor has no use
   * for the keys that paste, reload and focus the address bar.
   */
  #belongsToBrowser(event: KeyboardEvent): boolean {
    const copies = (event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'c';
    const movesFocus = event.key === 'Tab' && (this.#onKeys === undefined || event.shiftKey);
    const isUnused = (event.ctrlKey && !event.altKey ? /^[vrl]$/i : /^F\d+$/).test(event.key);
    if (isUnused && this.#onKeys === undefined) return true;
    return movesFocus || (copies && this.#terminal.hasSelection());
  }

  /** Runs steps one after the other: each needs the cursor where the one before left it. */
  #queue(step: () => Promise<void>): Promise<void> {
    this.#batch = undefined;
    if (!this.disposed.aborted) this.#drawn = this.#drawn.then(step);
    return this.#drawn;
  }

  #put(text: Uint8Array | string): Promise<void> {
    if (text.length === 0) return Promise.resolve();
    return new Promise((resolve) => this.#terminal.write(text, resolve));
  }

  /** Moves the cursor to a line of the buffer and a column, both counted from 0. */
  #moveTo(line: number, column: number): Promise<void> {
    const row = Math.max(0, line - this.#terminal.buffer.active.baseY);
    return this.#put(`\x1b[${row + 1};${column + 1}H`);
  }

  /** Brings the typed line on the screen up to date. */
  async #redraw(before: string, after: string): Promise<void> {
    const shown = this.#shown;
    if (
      this.#origin !== undefined &&
      after + shown.after === '' &&
      before.startsWith(shown.before)
    ) {
      // Typing at the end writes only what is new: that is also what a screen reader then says.
      const typed = before.slice(shown.before.length);
      this.#shown = { before, after };
      await this.#put(typed);
      return;
    }
    await this.#erase();
    await this.#draw(before, after);
  }

  /** Takes the typed line off the screen. */
  async #erase(): Promise<void> {
    if (this.#origin === undefined) return;
    await this.#moveTo(this.#origin.marker.line, this.#origin.column);
    await this.#put('\x1b[J');
    this.#forget();
  }

  /** From now on what is on the screen is output, and nothing is typed. */
  #forget(): void {
    this.#origin?.marker.dispose();
    this.#origin = undefined;
    this.#shown = { before: '', after: '' };
  }

  /** Puts a line where the cursor stands, and the cursor into it. */
  async #draw(before: string, after: string): Promise<void> {
    if (before + after === '') return;
    const buffer = this.#terminal.buffer.active;
    this.#origin = { marker: this.#terminal.registerMarker(0), column: buffer.cursorX };
    this.#shown = { before, after };
    await this.#put(before);
    if (after === '') return;
    const cursor = { marker: this.#terminal.registerMarker(0), column: buffer.cursorX };
    await this.#put(after);
    await this.#moveTo(cursor.marker.line, cursor.column);
    cursor.marker.dispose();
  }
}
