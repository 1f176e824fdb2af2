import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { cpp } from '@codemirror/lang-cpp';
import { bracketMatching, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { lintGutter, lintKeymap, setDiagnostics } from '@codemirror/lint';
import { searchKeymap } from '@codemirror/search';
import { type ChangeDesc, EditorState, type Text } from '@codemirror/state';
import { EditorView, highlightActiveLineGutter, keymap, lineNumbers } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { createButton } from '../part.ts';
import { indexOfColumn, type Mark, type Position } from './positions.ts';
import type { SourceFile } from './project.ts';

/** One file, with its undo history and its marks. */
interface OpenFile {
  state: EditorState;
  /** Where it was scrolled to when another file was shown. */
  scroll?: ReturnType<EditorView['scrollSnapshot']>;
  /** The text that positions refer to, and the edits since then. */
  compiled?: { readonly text: Text; edits: ChangeDesc };
}

const extensions = [
  lintGutter(),
  lineNumbers(),
  highlightActiveLineGutter(),
  EditorView.lineWrapping,
  history(),
  cpp(),
  indentOnInput(),
  bracketMatching(),
  syntaxHighlighting(classHighlighter),
  keymap.of([
    // The page runs the project at this key.
    ...defaultKeymap.filter(({ key }) => key !== 'Mod-Enter'),
    ...historyKeymap,
    ...searchKeymap,
    ...lintKeymap,
    indentWithTab,
  ]),
];

/** CodeMirror, with a button for each file of the project. */
export class Editor {
  readonly #view: EditorView;
  readonly #tabs: HTMLElement;
  readonly #onEdit: () => void;
  readonly #files = new Map<string, OpenFile>();
  #shown = '';

  /** @param onEdit - called when the visitor has changed, added or removed a file */
  constructor(parent: HTMLElement, tabs: HTMLElement, onEdit: () => void) {
    this.#tabs = tabs;
    this.#onEdit = onEdit;
    this.#view = new EditorView({
      parent,
      dispatchTransactions: (transactions, view) => {
        view.update(transactions);
        const file = this.#files.get(this.#shown);
        if (file === undefined) return;
        file.state = view.state;
        const edits = transactions.filter(({ docChanged }) => docChanged);
        for (const { changes } of edits) {
          if (file.compiled) file.compiled.edits = file.compiled.edits.composeDesc(changes.desc);
        }
        if (edits.length > 0) onEdit();
      },
    });
  }

  get files(): SourceFile[] {
    return [...this.#files].map(([name, { state }]) => ({ name, text: state.doc.toString() }));
  }

  /** The name of the file that is shown. */
  get shown(): string {
    return this.#shown;
  }

  /** Replaces all files. */
  open(files: readonly SourceFile[]): void {
    this.#files.clear();
    for (const file of files) this.#create(file);
    this.#showFirst();
  }

  /** Adds an empty file, and moves the cursor into it. */
  add(name: string): void {
    this.#create({ name, text: '' });
    this.#listFiles();
    this.#show(name);
    this.#view.focus();
    this.#onEdit();
  }

  remove(name: string): void {
    this.#files.delete(name);
    this.#showFirst();
    this.#view.focus();
    this.#onEdit();
  }

  /** Removes the marks. From now on, positions refer to the present text, even after further edits. */
  beginBuild(): void {
    for (const file of this.#files.values()) {
      file.compiled = { text: file.state.doc, edits: file.state.changes().desc };
    }
    this.setMarks([]);
  }

  /** Replaces the marks in all files. */
  setMarks(marks: readonly Mark[]): void {
    for (const [name, file] of this.#files) {
      const diagnostics = marks.flatMap(({ severity, message, ...position }) => {
        const range = position.file === name ? this.#rangeOf(position) : undefined;
        return range === undefined ? [] : [{ ...range, severity, message }];
      });
      const change = setDiagnostics(file.state, diagnostics);
      if (name === this.#shown) this.#view.dispatch(change);
      else file.state = file.state.update(change).state;
    }
  }

  /** Shows the file of a position, and scrolls to it. With `focus`, also moves the cursor there. */
  reveal(position: Position, { focus }: { focus: boolean }): void {
    const range = this.#rangeOf(position);
    // That would take the text away from under someone who is typing.
    if (range === undefined || (!focus && this.#isEdited())) return;
    this.#show(position.file);
    const effects = EditorView.scrollIntoView(range.from, { y: 'nearest', yMargin: 60 });
    this.#view.dispatch({ effects, ...(focus && { selection: { anchor: range.from } }) });
    if (focus) this.#view.focus();
  }

  #isEdited(): boolean {
    return [...this.#files.values()].some(({ compiled }) => compiled?.edits.empty === false);
  }

  /** The word at a position, in the present text. */
  #rangeOf({ file, line, column }: Position): { from: number; to: number } | undefined {
    const compiled = this.#files.get(file)?.compiled;
    if (compiled === undefined || line < 1 || line > compiled.text.lines) return undefined;
    const { from, text } = compiled.text.line(line);
    const start = column === 0 ? text.search(/\S|$/) : indexOfColumn(text, column);
    const word = column === 0 ? text.trim() : (/^(\w+|.)/u.exec(text.slice(start))?.[0] ?? '');
    const begin = compiled.edits.mapPos(from + start, 1);
    return { from: begin, to: Math.max(begin, compiled.edits.mapPos(from + start + word.length)) };
  }

  #create({ name, text }: SourceFile): void {
    const labels = { 'aria-label': `Source of ${name}`, 'aria-describedby': 'editor-keys' };
    const all = [extensions, EditorView.contentAttributes.of(labels)];
    this.#files.set(name, { state: EditorState.create({ doc: text, extensions: all }) });
  }

  #listFiles(): void {
    const buttons = [...this.#files.keys()].map((name) =>
      createButton(name, () => this.#show(name)),
    );
    this.#tabs.replaceChildren(...buttons);
  }

  #showFirst(): void {
    const [first = ''] = this.#files.keys();
    this.#shown = '';
    this.#listFiles();
    this.#show(first);
  }

  #show(name: string): void {
    const [before, file] = [this.#files.get(this.#shown), this.#files.get(name)];
    if (file === undefined || file === before) return;
    if (before !== undefined) before.scroll = this.#view.scrollSnapshot();
    this.#shown = name;
    this.#view.setState(file.state);
    if (file.scroll === undefined) this.#view.scrollDOM.scrollTo(0, 0);
    else this.#view.dispatch({ effects: file.scroll });
    for (const tab of this.#tabs.children) tab.ariaPressed = String(tab.textContent === name);
  }
}
