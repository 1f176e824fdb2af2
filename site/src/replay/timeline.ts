import type { SimEvent } from '../../../shim/src/sim/index.ts';
import { part } from '../part.ts';
import { formatTime, groupOf, summaryOf } from './events.ts';
import { drawLane, drawRow, ROW_HEIGHT } from './lanes.ts';

/** More rows than fit into the list. Only so many exist. */
const DRAWN_ROWS = 40;

/** How far keys move the selection. */
const moves: Partial<Record<string, number>> = {
  ...{ ArrowUp: -1, ArrowDown: 1, PageUp: -12, PageDown: 12 },
  ...{ Home: -Infinity, End: Infinity },
};

/** The events of a run as an overview and a list, of which one is selected. */
export class Timeline {
  readonly #element: HTMLElement;
  readonly #list: HTMLElement;
  readonly #slider: HTMLInputElement;
  readonly #step: HTMLInputElement;
  readonly #onselect: (event: SimEvent, step: number) => void;
  #nodes: readonly string[] = [];
  #all: readonly SimEvent[] = [];
  /** Those that pass the filters. */
  #shown: readonly SimEvent[] = [];
  #index = 0;

  /** @param onselect - gets the event, and the step that was asked for, which may have no events */
  constructor(element: HTMLElement, onselect: (event: SimEvent, step: number) => void) {
    this.#element = element;
    this.#onselect = onselect;
    this.#list = part(element, '[role="listbox"]', HTMLElement);
    this.#slider = part(element, '[type="range"]', HTMLInputElement);
    this.#step = part(element, '[name="step"]', HTMLInputElement);
    this.#slider.oninput = () => this.#select(this.#slider.valueAsNumber);
    this.#step.onchange = () => this.#goToStep(this.#step.valueAsNumber);
    this.#list.onscroll = () => this.#drawRows();
    this.#list.onkeydown = (event) => {
      const move = moves[event.key];
      if (move === undefined) return;
      event.preventDefault();
      this.#select(this.#index + move);
    };
    part(element, '.filters', HTMLElement).oninput = () => this.#filter(this.#shown[this.#index]);
    for (const button of element.querySelectorAll<HTMLElement>('[data-move]')) {
      const direction = Number(button.dataset['move']);
      button.onclick = () => this.#select(this.#nextFault(direction));
    }
  }

  /** Selects the first fault, or else the last event. */
  show(nodes: readonly string[], events: readonly SimEvent[]): void {
    this.#nodes = nodes;
    this.#all = events;
    this.#step.max = String(events.at(-1)?.step ?? 1);
    part(this.#element, '[type="search"]', HTMLInputElement).value = '';
    this.#filter(events.find(({ type }) => type === 'fault') ?? events.at(-1));
  }

  /** @param near - the event to select, or to stay close to */
  #filter(near: SimEvent | undefined): void {
    const boxes = this.#element.querySelectorAll<HTMLInputElement>('.filters [type="checkbox"]');
    const hidden = new Set([...boxes].flatMap(({ checked, value }) => (checked ? [] : value)));
    const text = part(this.#element, '[type="search"]', HTMLInputElement).value.toLowerCase();
    const matches = (event: SimEvent): boolean =>
      text === '' || `${event.node} ${event.type} ${summaryOf(event)}`.toLowerCase().includes(text);
    const shown: SimEvent[] = [];
    let index = 0;
    for (const event of this.#all) {
      if (event === near) index = shown.length;
      if (!hidden.has(groupOf(event)) && matches(event)) shown.push(event);
    }
    this.#shown = shown;
    this.#slider.max = String(shown.length - 1);
    const overview = part(this.#element, '.overview', HTMLElement);
    overview.replaceChildren();
    for (const node of this.#nodes) {
      overview.append(cell('span', node));
      drawLane(overview, node, shown);
    }
    this.#rows().style.height = `${shown.length * ROW_HEIGHT}px`;
    this.#select(index);
  }

  #rows(): HTMLElement {
    return part(this.#list, 'div', HTMLElement);
  }

  #nextFault(direction: number): number {
    for (let index = this.#index + direction; ; index += direction) {
      const event = this.#shown[index];
      if (event === undefined || groupOf(event) === 'fault') return index;
    }
  }

  #goToStep(wanted: number): void {
    const step = Math.min(Math.max(Math.round(wanted) || 1, 1), Number(this.#step.max));
    const index = this.#shown.findLastIndex((event) => event.step <= step);
    this.#select(index, step);
  }

  #select(index: number, step?: number): void {
    this.#index = Math.max(0, Math.min(index, this.#shown.length - 1));
    const list = this.#list;
    const top = this.#index * ROW_HEIGHT;
    if (top < list.scrollTop || top + ROW_HEIGHT > list.scrollTop + list.clientHeight) {
      list.scrollTop = top - list.clientHeight / 2;
    }
    this.#drawRows();
    const event = this.#shown[this.#index];
    if (event === undefined) return;
    this.#slider.valueAsNumber = this.#index;
    this.#slider.ariaValueText = `step ${event.step}, ${formatTime(event.timeMs)}`;
    this.#step.valueAsNumber = step ?? event.step;
    this.#onselect(event, step ?? event.step);
  }

  #drawRows(): void {
    const first = Math.max(0, Math.floor(this.#list.scrollTop / ROW_HEIGHT) - DRAWN_ROWS / 4);
    const events = this.#shown.slice(first, first + DRAWN_ROWS);
    this.#rows().style.paddingTop = `${first * ROW_HEIGHT}px`;
    this.#rows().replaceChildren(...events.map((event, i) => this.#row(event, first + i)));
    const isDrawn = this.#index >= first && this.#index < first + events.length;
    this.#list.setAttribute('aria-activedescendant', isDrawn ? `event-${this.#index}` : '');
  }

  #row(event: SimEvent, index: number): HTMLElement {
    const row = Object.assign(document.createElement('div'), {
      ...{ id: `event-${index}`, role: 'option', ariaSelected: String(index === this.#index) },
      ...{ ariaPosInSet: String(index + 1), ariaSetSize: String(this.#shown.length) },
      onclick: () => this.#select(index),
    });
    row.dataset['group'] = groupOf(event);
    row.append(cell('time', formatTime(event.timeMs)));
    drawRow(row, this.#nodes, event);
    if (this.#nodes.length > 1) row.append(cell('b', event.node));
    row.append(cell('i', event.type), cell('span', summaryOf(event)));
    return row;
  }
}

function cell(tag: string, textContent: string): HTMLElement {
  return Object.assign(document.createElement(tag), { textContent });
}
