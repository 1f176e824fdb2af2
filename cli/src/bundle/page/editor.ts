/** CodeMirror for a bundle's page. It is a file of its own, which only visitors who edit download. */
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { css } from '@codemirror/lang-css';
import { html } from '@codemirror/lang-html';
import { javascript } from '@codemirror/lang-javascript';
import { php } from '@codemirror/lang-php';
import { python } from '@codemirror/lang-python';
import {
  bracketMatching,
  indentOnInput,
  indentUnit,
  syntaxHighlighting,
} from '@codemirror/language';
import { searchKeymap } from '@codemirror/search';
import { EditorState, type Extension } from '@codemirror/state';
import { EditorView, highlightActiveLineGutter, keymap, lineNumbers } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';

const languages: readonly (readonly [RegExp, () => Extension])[] = [
  [/\.py$/i, python],
  [/\.php$/i, php],
  [/\.(html?|j2|jinja2?|svg|xml)$/i, html],
  [/\.css$/i, css],
  [/\.([cm]?js|json)$/i, javascript],
];

/** What an editor reports. */
export interface EditorEvents {
  /** Gets the whole text of the shown file after each change. */
  readonly onedit: (text: string) => void;
  /** Is called for Ctrl+S. */
  readonly onsave: () => void;
}

/** Shows one of several files. Each keeps its undo history, its line endings and its byte order mark. */
export class Editor {
  readonly #view: EditorView;
  readonly #events: EditorEvents;
  readonly #files = new Map<string, { state: EditorState; text: string }>();

  constructor(parent: HTMLElement, events: EditorEvents) {
    this.#view = new EditorView({ parent });
    this.#events = events;
  }

  /** Shows a file. Its history is kept if it still has this text. */
  show(path: string, text: string): void {
    let file = this.#files.get(path);
    if (file?.text !== text) this.#files.set(path, (file = this.#open(path, text)));
    if (this.#view.state !== file.state) this.#view.setState(file.state);
  }

  /** Replaces the text of the shown file, as an edit that can be undone. */
  replace(text: string): void {
    const insert = text.replace(/^\ufeff/, '');
    this.#view.dispatch({ changes: { from: 0, to: this.#view.state.doc.length, insert } });
  }

  #open(path: string, text: string): { state: EditorState; text: string } {
    const mark = text.startsWith('\ufeff') ? '\ufeff' : '';
    const lineEnd = /\r\n?|\n/.exec(text)?.[0] ?? '\n';
    const save = (): boolean => (this.#events.onsave(), true);
    const extensions = [
      ...[
        lineNumbers(),
        highlightActiveLineGutter(),
        history(),
        indentOnInput(),
        bracketMatching(),
      ],
      syntaxHighlighting(classHighlighter),
      languages.find(([ending]) => ending.test(path))?.[1]() ?? [],
      indentUnit.of(/^(\t| {2,})(?=\S)/m.exec(text)?.[0] ?? '    '),
      EditorView.contentAttributes.of({ 'aria-label': path }),
      keymap.of([
        { key: 'Mod-s', run: save },
        ...defaultKeymap,
        ...historyKeymap,
        ...searchKeymap,
        indentWithTab,
      ]),
      EditorView.updateListener.of(({ state, docChanged }) => {
        file.state = state;
        if (!docChanged) return;
        file.text = mark + state.doc.sliceString(0, state.doc.length, lineEnd);
        this.#events.onedit(file.text);
      }),
    ];
    const file = { state: EditorState.create({ doc: text.slice(mark.length), extensions }), text };
    return file;
  }
}
