/** The shadow tree of an element. */

/** The frame is inside the host, where the page's resets cannot reach it. It inherits only the text's color. */
const STYLES = `
:host { display: grid; grid-template: minmax(0, 1fr) / minmax(0, 1fr); width: 100%; height: 360px; }
:host([hidden]), [hidden] { display: none !important; }
#frame {
  all: initial;
  --line: color-mix(in srgb, currentColor 25%, transparent);
  --tint: color-mix(in srgb, currentColor 4%, transparent);
  display: flex;
  flex-direction: column;
  box-sizing: border-box;
  height: 100%;
  overflow: clip;
  border: 1px solid var(--line);
  border-radius: 8px;
  color: inherit;
  color-scheme: inherit;
  visibility: inherit;
  direction: ltr;
  font: medium/1.4 system-ui, sans-serif;
}
#frame > * { font-size: 0.875em; }
#frame:has(#terminal:focus-within) { border-color: #3b7ded; outline: 1px solid #3b7ded; }
#bar {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 12px;
  align-items: center;
  padding: 6px 12px;
  border-bottom: 1px solid var(--line);
  background: var(--tint);
}
#controls { margin-left: auto; }
#controls, label { display: flex; gap: 8px; align-items: center; white-space: nowrap; }
input { margin: 0 -3px 0 0; }
button {
  padding: 3px 12px;
  border: 1px solid var(--line);
  border-radius: 6px;
  background: none;
  color: inherit;
  font: inherit;
  cursor: pointer;
}
button:hover { border-color: currentColor; }
#stop[hidden] + #start { border-color: #1f5fd0; background: #1f5fd0; color: #fff; font-weight: 600; }
#preview, #terminal { flex: 1; min-height: 0; margin: 8px 0 8px 12px; }
#preview, #error { overflow: auto; overflow-wrap: anywhere; white-space: pre-wrap; }
#preview { font-family: ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace; }
#preview:empty::before { content: "Press Start to run this in your browser."; }
#error:not(:empty) { max-height: 50%; padding: 8px 12px; border-left: 4px solid #e5484d; background: #e5484d1a; }
`;

function element(
  tag: string,
  attributes: Readonly<Record<string, string>>,
  ...children: (Node | string)[]
): HTMLElement {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/** Not from markup, which a page that requires Trusted Types refuses. */
function createFrame(): HTMLElement {
  const button = { part: 'button', 'aria-describedby': 'label' };
  const reader = element('input', { id: 'reader', type: 'checkbox' });
  const controls = [
    element('label', { part: 'reader' }, reader, 'Screen reader'),
    element('button', { id: 'stop', ...button, hidden: '' }, 'Stop'),
    element('button', { id: 'start', ...button }, 'Start'),
  ];
  const bar = [
    element('b', { id: 'label' }),
    element('span', { id: 'status', role: 'status' }),
    element('span', { id: 'controls' }, ...controls),
  ];
  return element(
    'div',
    { id: 'frame', part: 'frame', role: 'group', 'aria-labelledby': 'label', lang: 'en' },
    element('div', { id: 'bar', part: 'bar' }, ...bar),
    element('div', { id: 'error', role: 'alert' }),
    element('div', { id: 'preview', translate: 'no' }),
    element('div', { id: 'terminal', translate: 'no', hidden: '' }),
  );
}

/** The parts, by their IDs. */
export type View = Readonly<
  Record<'label' | 'status' | 'stop' | 'start' | 'error' | 'preview' | 'terminal', HTMLElement> & {
    reader: HTMLInputElement;
  }
>;

/** Gives an element its shadow tree. */
export function createView(host: HTMLElement): View {
  const root = host.attachShadow({ mode: 'open' });
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(STYLES);
  root.adoptedStyleSheets = [sheet];
  root.append(createFrame());
  const parts = Array.from(root.querySelectorAll('[id]'), (part) => [part.id, part]);
  // cast: the frame has these IDs.
  const view = Object.fromEntries(parts) as View;
  // The page cannot see that the keys are for a text field, and would take "/" or an arrow as its hotkey.
  for (const type of ['keydown', 'keypress', 'keyup'] as const)
    view.terminal.addEventListener(type, (event) => {
      if (event.key !== 'Tab') event.stopPropagation();
    });
  return view;
}
