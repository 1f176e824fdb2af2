import type { History, Message, Moment, NodeState } from './history.ts';
import { kindOf } from './message-kinds.ts';
import { describeRole } from './roles.ts';
import { svg } from './svg.ts';
import { termClass } from './term-colors.ts';

const RING_RADIUS = 172;
const NODE_RADIUS = 38;
/** The room around a node's center, which includes the hash below it. */
const MARGIN = NODE_RADIUS + 24;
/** How far a node has to be moved to count as dragged, in pixels. */
const DRAGGED = 12;
/** Messages keep to the right, so that both ways of a link can be told apart. */
const LANE_OFFSET = 6;

interface Point {
  readonly x: number;
  readonly y: number;
}

interface Lane {
  readonly begin: Point;
  readonly end: Point;
  readonly element: SVGGElement;
}

interface NodeParts {
  readonly group: SVGGElement;
  readonly timer: SVGCircleElement;
  readonly role: SVGTextElement;
  readonly term: SVGTextElement;
  readonly state: SVGTextElement;
  readonly votes: SVGGElement;
}

/** What a person can do on the ring. */
export interface RingActions {
  /** Chooses a node. */
  readonly select: (id: number) => void;
  /** Cuts the way from one node to another, or mends it. */
  readonly toggleLink: (from: number, to: number) => void;
  /** Moves a node away from the others, or back to them; without this, nodes cannot be dragged. */
  readonly drag?: (id: number) => void;
}

/** The cluster as a ring of nodes, with the messages between them. */
export class Ring {
  readonly #element: SVGSVGElement;
  readonly #actions: RingActions;
  readonly #lanesLayer: SVGGElement;
  readonly #messagesLayer: SVGGElement;
  readonly #nodesLayer: SVGGElement;
  readonly #nodes = new Map<number, NodeParts>();
  readonly #lanes = new Map<string, Lane>();
  /** The nodes that have their places. */
  #placed = '';

  constructor(element: SVGSVGElement, actions: RingActions) {
    this.#element = element;
    this.#actions = actions;
    this.#lanesLayer = svg(element, 'g');
    this.#messagesLayer = svg(element, 'g', { class: 'messages' });
    this.#nodesLayer = svg(element, 'g');
  }

  /** Shows a moment of a run. */
  show(history: History, moment: Moment, selected: number | undefined): void {
    this.#place(moment.nodes);
    for (const node of moment.nodes) this.#showNode(history, moment, node, node.id === selected);
    const cuts = new Set(moment.cuts.map(({ from, to }) => `${from}>${to}`));
    for (const [name, { element }] of this.#lanes) {
      element.classList.toggle('cut', cuts.has(name));
    }
    this.#messagesLayer.replaceChildren();
    for (const message of moment.messages) this.#showMessage(message, moment.timeUs);
  }

  /** Gives each node its place, when there are others than before. */
  #place(nodes: readonly NodeState[]): void {
    const placed = nodes.map(({ id }) => id).join();
    if (placed === this.#placed) return;
    this.#placed = placed;
    this.#nodes.clear();
    this.#lanes.clear();
    this.#nodesLayer.replaceChildren();
    this.#lanesLayer.replaceChildren();
    const angles = nodes.map((_, index) => (index / nodes.length) * 2 * Math.PI - Math.PI / 2);
    // Of an odd number the lowest are not as low as the first one is high.
    const middle = (RING_RADIUS * (Math.max(...angles.map(Math.sin)) - 1)) / 2;
    const places = nodes.map(({ id }, index) => {
      const angle = angles[index] ?? 0;
      return { id, x: RING_RADIUS * Math.cos(angle), y: RING_RADIUS * Math.sin(angle) - middle };
    });
    // Three nodes need less room than a full circle, so they are drawn larger.
    const reach = (axis: keyof Point): number =>
      Math.max(0.75 * RING_RADIUS, ...places.map((place) => Math.abs(place[axis]))) + MARGIN;
    const [x, y] = [reach('x'), reach('y')];
    this.#element.setAttribute('viewBox', `${-x} ${-y} ${2 * x} ${2 * y}`);
    for (const from of places) {
      for (const to of places) if (from !== to) this.#addLane(from, to);
      this.#nodes.set(from.id, this.#addNode(from.id, from));
    }
  }

  #addLane(from: Point & { id: number }, to: Point & { id: number }): void {
    const [dx, dy] = [to.x - from.x, to.y - from.y];
    const length = Math.hypot(dx, dy);
    const [alongX, alongY] = [dx / length, dy / length];
    const at = (distance: number): Point => ({
      x: from.x + alongX * distance - alongY * LANE_OFFSET,
      y: from.y + alongY * distance + alongX * LANE_OFFSET,
    });
    const [begin, end] = [at(NODE_RADIUS + 9), at(length - NODE_RADIUS - 9)];
    const middle = at(length / 2);
    const element = svg(this.#lanesLayer, 'g', {
      class: 'lane',
      'data-way': `${from.id}>${to.id}`,
    });
    const line = { x1: begin.x, y1: begin.y, x2: end.x, y2: end.y };
    svg(element, 'line', line);
    svg(element, 'path', {
      class: 'cross',
      d: 'M-5 -5L5 5M5 -5L-5 5',
      transform: `translate(${middle.x} ${middle.y})`,
    });
    const degrees = (Math.atan2(dy, dx) * 180) / Math.PI;
    svg(element, 'path', {
      class: 'arrow',
      d: 'M-10 -4L0 0L-10 4z',
      transform: `translate(${end.x} ${end.y}) rotate(${degrees})`,
    });
    svg(element, 'line', { ...line, class: 'reach' });
    svg(element, 'title').textContent =
      `Link from node ${from.id} to node ${to.id}: click to cut or restore it`;
    element.onclick = () => this.#actions.toggleLink(from.id, to.id);
    this.#lanes.set(`${from.id}>${to.id}`, { begin, end, element });
  }

  #addNode(id: number, { x, y }: Point): NodeParts {
    const group = svg(this.#nodesLayer, 'g', { transform: `translate(${x} ${y})` });
    group.setAttribute('role', 'button');
    group.setAttribute('tabindex', '0');
    const { drag } = this.#actions;
    const wasDragged = drag === undefined ? () => false : letDrag(group, () => drag(id));
    group.onclick = () => {
      if (!wasDragged()) this.#actions.select(id);
    };
    group.onkeydown = (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      this.#actions.select(id);
    };
    svg(group, 'circle', { class: 'halo', r: NODE_RADIUS + 5 });
    const timer = svg(group, 'circle', {
      class: 'timer',
      r: NODE_RADIUS + 5,
      pathLength: 100,
      transform: 'rotate(-90)',
    });
    svg(group, 'circle', { class: 'body', r: NODE_RADIUS });
    svg(group, 'text', { class: 'id', y: -10 }).textContent = String(id);
    const role = svg(group, 'text', { class: 'role', y: 5 });
    const term = svg(group, 'text', { class: 'term', y: 18 });
    const votes = svg(group, 'g', { class: 'votes', transform: 'translate(0 27)' });
    const state = svg(group, 'text', { class: 'state', y: NODE_RADIUS + 20 });
    return { group, timer, role, term, votes, state };
  }

  #showNode(history: History, moment: Moment, node: NodeState, selected: boolean): void {
    const parts = this.#nodes.get(node.id);
    if (parts === undefined) return;
    const { group, timer, role, term, votes, state } = parts;
    const words = describeRole(node, moment.timeUs);
    const name = `node ${node.up ? node.role : 'down'} ${termClass(node.term)}`;
    group.setAttribute('class', selected ? `${name} selected` : name);
    group.setAttribute('aria-label', `Node ${node.id}: ${words}, term ${node.term}`);
    group.setAttribute('aria-pressed', String(selected));
    role.textContent = words;
    term.textContent = `term ${node.term}`;
    state.textContent = node.up ? shortState(node) : '';
    const left = 1 - node.elapsed_ticks / Math.max(node.timeout_ticks, 1);
    timer.setAttribute('stroke-dasharray', `${Math.max(left, 0) * 100} 100`);
    votes.replaceChildren();
    if (node.up && (node.role === 'StateCandidate' || node.role === 'StatePreCandidate')) {
      const answers = history.votes(node, moment.timeUs);
      for (const [index, voter] of node.voters.entries()) {
        svg(votes, 'circle', {
          class: answers.get(voter) ?? 'awaited',
          cx: (index - (node.voters.length - 1) / 2) * 8,
          r: 3,
        });
      }
    }
  }

  #showMessage(message: Message, timeUs: number): void {
    const lane = this.#lanes.get(`${message.from}>${message.to}`);
    if (lane === undefined) return;
    const { begin, end } = lane;
    const lost = message.arrives_us === undefined;
    const passed = (timeUs - message.sentUs) / (message.endUs - message.sentUs);
    // Lost ones come half the way.
    const way = lost ? passed / 2 : passed;
    const { name, shape } = kindOf(message);
    const element = svg(this.#messagesLayer, 'path', {
      class: lost ? `message ${name} lost` : `message ${name}`,
      d: shape,
      transform: `translate(${begin.x + (end.x - begin.x) * way} ${begin.y + (end.y - begin.y) * way})`,
    });
    svg(element, 'title').textContent = describe(message);
  }
}

/**
 * Lets a node follow the mouse, and jump back when it is let go. Returns whether that was more than a
 * click.
 */
function letDrag(group: SVGGElement, onDrop: () => void): () => boolean {
  let start: Point | undefined;
  let dragged = false;
  group.onpointerdown = (event) => {
    dragged = false;
    // Fingers scroll the page.
    if (event.pointerType === 'mouse') start = { x: event.clientX, y: event.clientY };
    group.setPointerCapture(event.pointerId);
  };
  group.onpointermove = ({ clientX, clientY }) => {
    if (start === undefined) return;
    const [dx, dy] = [clientX - start.x, clientY - start.y];
    dragged ||= Math.hypot(dx, dy) > DRAGGED;
    // The picture has units of its own.
    const scale = group.ownerSVGElement?.getScreenCTM()?.a ?? 1;
    if (dragged) group.style.translate = `${dx / scale}px ${dy / scale}px`;
  };
  group.onpointerup = () => {
    start = undefined;
    group.style.translate = '';
    if (dragged) onDrop();
  };
  return () => dragged;
}

/** The beginning of the hash of a node's state: enough to see which nodes have the same. */
export function shortState({ state }: NodeState): string {
  return state === '' ? '' : state.padStart(16, '0').slice(0, 4);
}

/** A message as experts know it. */
function describe({ type, from, to, term, entries, refused, arrives_us: at }: Message): string {
  return [
    `${type} from ${from} to ${to}, term ${term}`,
    ...(entries > 0 ? [`${entries} entries`] : []),
    ...(refused ? ['rejected'] : []),
    ...(at === undefined ? ['lost'] : []),
  ].join(', ');
}
