import type { ExitStatus } from '../index.ts';
import { messageOf } from '../thrown.ts';
import { inputOf, settingAttributes, settingsOf } from './settings.ts';
import type { ProgramTerminal } from './terminal/program-terminal.ts';
import { createView } from './view.ts';

/** What an element is doing. In the state `failed` it shows an error. */
export type PromptState = 'idle' | 'starting' | 'running' | 'ended' | 'failed';

// cast: a server that renders the page has no DOM, and creates no element.
const Base = ('HTMLElement' in globalThis ? HTMLElement : Object) as typeof HTMLElement;

/**
 * The element `<backtab-prompt>`. It fires `statechange`, which bubbles, when its `state` changes.
 *
 * Moving it keeps its session. Removing it, or changing an attribute that says what runs, ends the session and
 * makes it `idle`. After Back, a session starts again; with `disk` or `name`, its text is not typed a second time.
 *
 * It is 360 pixels high by default, and is dark where the inherited `color` is light. CSS can select its state, as
 * in `:state(running)`, and the parts `frame`, `bar`, `button` and `reader`, the checkbox for screen readers.
 */
export class PromptElement extends Base {
  /** @internal */
  static readonly observedAttributes = [...settingAttributes, 'label', 'autostart'];

  /**
   * More options for the package's `start` or for `spawn`, as an object or as JSON. Each start reads them. They
   * override the attribute `options`, and the other attributes override them.
   */
  // The page may have set it before the element was defined.
  options: object | string | undefined = Reflect.get(this, 'options');

  readonly #view = createView(this);
  readonly #states = this.attachInternals().states;
  #state: PromptState = 'idle';
  #exit: ExitStatus | undefined;
  #terminal: ProgramTerminal | undefined;
  /** Ends the current session. */
  #session: AbortController | undefined;
  /** Resolves when all sessions so far have ended, and their names and disks are free. */
  #ended: Promise<void> = Promise.resolve();
  /** What `enter` has got before the current session had the terminal. */
  #entered: string[] | undefined;
  /** Removes the listeners on the window. */
  #inPage: AbortController | undefined;

  /** @internal */
  constructor() {
    super();
    this.#states.add(this.#state);
    const { start, stop, reader } = this.#view;
    start.onclick = () => this.#begin();
    stop.onclick = () => void this.stop();
    reader.onchange = () => this.#terminal?.screen.setScreenReader(reader.checked);
    const changes = { childList: true, characterData: true, subtree: true };
    new MutationObserver(() => this.#describe()).observe(this, changes);
  }

  /** What it is doing. */
  get state(): PromptState {
    return this.#state;
  }

  /** How its program or client has ended, in the states `ended` and `failed`, if it ran one. */
  get exit(): ExitStatus | undefined {
    return this.#exit;
  }

  /** The text in its terminal, with up to 1,000 lines that have scrolled out of view. */
  get transcript(): string {
    return this.#terminal?.screen.text ?? '';
  }

  /**
   * Starts a session, unless one is starting or running.
   *
   * @throws Error if the element is not in a document.
   */
  start(): void {
    if (!this.isConnected) throw new Error('add <backtab-prompt> to the page before you start it');
    if (this.#session === undefined) this.#begin();
  }

  /**
   * Ends the session, and resolves when its name and disk are free. A program is killed; with a disk, it first gets
   * the end of its input and a second to exit. A shared server goes on while others use it.
   */
  async stop(): Promise<void> {
    if (this.#session !== undefined) this.#end('ended', 'stopped');
    await this.#ended;
  }

  /** Types lines, each followed by Enter. It starts a session if there is none. */
  enter(text: string): void {
    if (typeof text !== 'string') throw new TypeError('the text for enter must be a string');
    this.start();
    if (this.#entered === undefined) this.#terminal?.enter(text);
    else this.#entered.push(text);
  }

  /** Focuses the terminal, or the button Start if nothing runs. It does not scroll the page. */
  override focus(): void {
    if (this.#session && this.#terminal) this.#terminal.screen.focus();
    else this.#view.start.focus({ preventScroll: true });
  }

  /** @internal */
  connectedCallback(): void {
    this.#describe();
    if (this.#inPage !== undefined) return;
    this.#inPage = new AbortController();
    const { signal } = this.#inPage;
    let wasRunning = false;
    const leave = (): void => {
      wasRunning = this.#session !== undefined;
      void this.stop();
    };
    // It has to precede the runtime's listeners, which kill the nodes.
    addEventListener('pagehide', leave, { signal, capture: true });
    addEventListener('pageshow', () => wasRunning && this.#begin(true), { signal });
    this.#autostart();
  }

  /** @internal */
  disconnectedCallback(): void {
    // A move is a removal and an insertion.
    setTimeout(() => {
      if (this.isConnected) return;
      this.#inPage?.abort();
      this.#inPage = undefined;
      this.#reset();
    });
  }

  /** @internal */
  attributeChangedCallback(name: string, before: string | null, value: string | null): void {
    if (before === value || this.#inPage === undefined) return;
    this.#describe();
    if (settingAttributes.includes(name)) this.#reset();
    this.#autostart();
  }

  /** Waits for the element's text, and for the script that may go on to register its server. */
  #autostart(): void {
    if (!this.hasAttribute('autostart')) return;
    if (document.readyState === 'loading')
      document.addEventListener('DOMContentLoaded', () => this.#autostart());
    else setTimeout(() => this.isConnected && this.#state === 'idle' && this.start());
  }

  #describe(): void {
    const source = this.getAttribute('server') ?? this.getAttribute('program') ?? 'Terminal';
    const name = source.replace(/(\/(index\.js)?|\.wasm)?([?#].*)?$/, '').replace(/.*\//, '');
    this.#view.label.textContent = this.getAttribute('label') ?? name;
    this.#view.preview.textContent = inputOf(this);
  }

  #begin(isReturn = false): void {
    this.#session?.abort();
    const { signal } = (this.#session = new AbortController());
    this.#entered = [];
    this.#exit = undefined;
    this.#ended = this.#ended
      .then(() => this.#run(signal, isReturn))
      .catch((error: unknown) => {
        if (!signal.aborted) this.#end('failed', 'failed', messageOf(error));
      });
    this.#show('starting', 'loading…');
  }

  async #run(signal: AbortSignal, isReturn: boolean): Promise<void> {
    signal.throwIfAborted();
    const lazy = await import('./session.ts').catch((cause: unknown) => {
      const remedy = "check the connection and that all of backtab's files are served, and reload";
      throw new Error(`cannot load the terminal (${messageOf(cause)}); ${remedy}`, { cause });
    });
    signal.throwIfAborted();
    const settings = settingsOf(this, this.options);
    const view = this.#view;
    [view.preview.hidden, view.terminal.hidden] = [true, false];
    const label = `Terminal of ${view.label.textContent}. Shift-Tab leaves it.`;
    const terminal = (this.#terminal ??= new lazy.ProgramTerminal(view.terminal, label));
    terminal.screen.setScreenReader(view.reader.checked);
    terminal.discardInput();
    for (const text of this.#entered ?? []) terminal.enter(text);
    this.#entered = undefined;
    // The reader may have gone on to something else.
    if (this.shadowRoot?.activeElement === view.start) this.focus();
    const { exit, ending, problem } = await lazy.runSession(settings, {
      ...{ terminal, signal, isReturn },
      report: (state, words) => {
        if (!signal.aborted) this.#show(state, words);
      },
    });
    if (signal.aborted) return;
    this.#exit = exit;
    this.#end(problem === undefined ? 'ended' : 'failed', ending, problem);
  }

  #reset(): void {
    this.#terminal?.screen.dispose();
    this.#terminal = this.#exit = undefined;
    this.#view.terminal.replaceChildren();
    [this.#view.preview.hidden, this.#view.terminal.hidden] = [false, true];
    this.#end('idle', '');
  }

  #end(state: PromptState, words: string, problem?: string): void {
    this.#session?.abort();
    this.#session = undefined;
    // That button is about to disappear.
    if (this.shadowRoot?.activeElement === this.#view.stop) this.focus();
    this.#show(state, words, problem);
  }

  #show(state: PromptState, words: string, problem?: string): void {
    const { status, error, start, stop } = this.#view;
    status.textContent = words;
    error.textContent = problem === undefined ? '' : `Error: ${problem}`;
    stop.hidden = this.#session === undefined;
    start.textContent = this.#session === undefined ? 'Start' : 'Restart';
    if (state === this.#state) return;
    this.#states.delete(this.#state);
    this.#states.add((this.#state = state));
    this.dispatchEvent(new Event('statechange', { bubbles: true }));
  }
}
