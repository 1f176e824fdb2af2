import { createButton } from '../part.ts';
import type { Editor } from './editor.ts';
import { splitAtPositions, type Mark, type Position } from './positions.ts';

/** More of one message is not shown. Warnings about templates can run to megabytes. */
const MAX_LENGTH = 100_000;

/** The compiler's output and the traps of one run: as text that links to the source, and as marks in it. */
export class Messages {
  readonly #element: HTMLElement;
  readonly #editor: Editor;
  /** By their subject, so that a node that crashes again replaces its message. */
  readonly #entries = new Map<string, { element: HTMLElement; marks: readonly Mark[] }>();

  constructor(element: HTMLElement, editor: Editor) {
    this.#element = element;
    this.#editor = editor;
  }

  clear(): void {
    this.#entries.clear();
    this.#element.replaceChildren();
    this.#element.hidden = true;
  }

  show(subject: string, text: string, marks: readonly Mark[]): void {
    if (text === '') return;
    const element = document.createElement('pre');
    const shown = text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}\n…` : text;
    for (const each of splitAtPositions(shown)) {
      element.append(typeof each === 'string' ? each : this.#linkTo(each));
    }
    this.#entries.get(subject)?.element.remove();
    this.#entries.set(subject, { element, marks });
    this.#element.append(element);
    this.#element.hidden = false;
    this.#editor.setMarks([...this.#entries.values()].flatMap((entry) => entry.marks));
    const error = marks.find(({ severity }) => severity === 'error');
    if (error !== undefined) this.#editor.reveal(error, { focus: false });
  }

  #linkTo(position: Position): HTMLElement {
    const { file, line, column } = position;
    const text = column === 0 ? `${file}:${line}` : `${file}:${line}:${column}`;
    return createButton(text, () => this.#editor.reveal(position, { focus: true }));
  }
}
