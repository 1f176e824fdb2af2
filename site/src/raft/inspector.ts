import { createButton, part } from '../part.ts';
import type { Moment, NodeState } from './history.ts';
import { describeRole } from './roles.ts';

/** What the inspector's buttons do. */
export interface InspectorActions<Action extends string> {
  readonly act: (action: Action, node: NodeState) => void;
  readonly isPossible: (action: Action, node: NodeState) => boolean;
  /** Cuts the way from one node to another, or mends it. */
  readonly toggleLink: (from: number, to: number) => void;
}

/**
 * One node in detail, with all that can be done to it. The page's HTML has a button for each action,
 * named by its `data-action`.
 */
export class Inspector<Action extends string> {
  readonly #part: (name: string) => HTMLElement;
  readonly #buttons: ReadonlyMap<Action, HTMLButtonElement>;
  readonly #actions: InspectorActions<Action>;
  #node: NodeState | undefined;
  #links = '';

  constructor(element: HTMLElement, actions: InspectorActions<Action>) {
    this.#actions = actions;
    this.#part = (name) => part(element, `[data-part="${name}"]`, HTMLElement);
    const buttons = element.querySelectorAll<HTMLButtonElement>('button[data-action]');
    this.#buttons = new Map(
      // cast: the page's HTML has buttons for these actions only.
      [...buttons].map((each) => [each.dataset['action'] as Action, each]),
    );
    for (const [name, button] of this.#buttons) {
      button.onclick = () => {
        if (this.#node !== undefined) actions.act(name, this.#node);
      };
    }
  }

  /** Shows a node at a moment, or how to choose one. */
  show(moment: Moment, selected: number | undefined, active: boolean): void {
    const node = moment.nodes.find(({ id }) => id === selected);
    this.#node = node;
    this.#part('hint').hidden = node !== undefined;
    this.#part('node').hidden = node === undefined;
    if (node === undefined) return;
    const frozen = moment.timeUs < node.paused_until_us;
    const fields: Readonly<Record<string, string>> = {
      title: `Node ${node.id}`,
      role: describeRole(node, moment.timeUs),
      term: String(node.term),
      vote: node.vote === 0 ? 'none' : `node ${node.vote}`,
      leader: node.leader === 0 ? 'none' : `node ${node.leader}`,
      log: node.last < node.first ? 'empty' : `${node.first} to ${node.last}`,
      durable: String(Math.min(node.durable, node.last)),
      commit: String(node.commit),
      applied: String(node.applied),
      state: node.state.padStart(16, '0').slice(0, 8),
    };
    for (const [name, text] of Object.entries(fields)) setText(this.#part(name), text);
    for (const [name, button] of this.#buttons) {
      button.disabled = !active || !this.#actions.isPossible(name, node);
      const label = button.dataset[frozen ? 'whenFrozen' : 'usually'];
      if (label !== undefined) setText(button, label);
    }
    this.#showLinks(moment, node, active);
  }

  #showLinks({ nodes, cuts }: Moment, { id: from }: NodeState, active: boolean): void {
    const links = nodes
      .filter(({ id }) => id !== from)
      .map(({ id }) => ({ to: id, cut: cuts.some((cut) => cut.from === from && cut.to === id) }));
    const shown = JSON.stringify([from, links, active]);
    if (shown === this.#links) return;
    this.#links = shown;
    const focused = document.activeElement?.getAttribute('data-to');
    this.#part('links').replaceChildren(
      ...links.map(({ to, cut }) => {
        const button = createButton(String(to), () => this.#actions.toggleLink(from, to));
        button.disabled = !active;
        button.dataset['to'] = String(to);
        button.setAttribute('aria-pressed', String(cut));
        button.setAttribute('aria-label', `Cut the link from node ${from} to node ${to}`);
        return button;
      }),
    );
    if (typeof focused === 'string') {
      this.#part('links').querySelector<HTMLElement>(`[data-to="${focused}"]`)?.focus();
    }
  }
}

/** Changes a text only where it differs, as the page is drawn many times a second. */
export function setText(element: HTMLElement, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}
