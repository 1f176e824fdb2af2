import { network, type Network, type NodeInfo } from '../../shim/src/index.ts';
import { keepUpdated, part } from './part.ts';
import { sizes } from './sizes.ts';

/** One line of the table: a node's listener, connection, or that it has neither. */
interface Line {
  readonly node: string;
  readonly state: string;
  readonly local: string;
  readonly remote?: string;
  readonly sent?: number;
  readonly received?: number;
  readonly queued?: number;
}

/** Shows who is in a network and who talks to whom, as `ip addr` and `ss` do on a machine. */
export class NetworkPanel {
  readonly #element: HTMLElement;
  readonly #network: Network;
  readonly #part: (name: string) => HTMLElement;
  /** What is shown, as text: the page changes only when the network does. */
  #shown = '';

  /** Nothing is shown before {@link NetworkPanel.show}. */
  constructor(element: HTMLElement, name: string) {
    this.#element = element;
    this.#network = network(name);
    this.#part = (which) => part(element, `[data-part="${which}"]`, HTMLElement);
  }

  /** Shows the network from now on. */
  show(): void {
    this.#element.hidden = false;
    void keepUpdated(this.#element, async () => this.#render(await this.#network.inspect()));
  }

  #render(nodes: readonly NodeInfo[]): void {
    const shown = JSON.stringify(nodes);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const counters = nodes.map(({ stack }) => stack?.counters);
    const sum = (count: (of: NonNullable<(typeof counters)[number]>) => number): string =>
      String(counters.reduce((total, of) => total + (of === undefined ? 0 : count(of)), 0));
    this.#part('nodes').textContent = String(nodes.length);
    this.#part('repeated').textContent = sum((of) => of.handshakesRepeated);
    this.#part('dropped').textContent = sum(
      (of) => of.badFrames + of.misdirectedFrames + of.framesFromDead + of.datagramsDropped,
    );
    this.#part('rows').replaceChildren(...nodes.flatMap(linesOf).map(rowOf));
  }
}

function linesOf({ name: node, addresses, listening, stack }: NodeInfo): Line[] {
  const [address = ''] = addresses;
  if (stack === undefined) {
    const silent = { node, state: 'busy or frozen' };
    return [address, ...listening].map((local) => ({ ...silent, local }));
  }
  const lines: Line[] = [
    ...stack.listeners.map(({ local, waiting }) => ({
      node,
      state: waiting === 0 ? 'listening' : `listening, ${waiting} waiting`,
      local,
    })),
    ...stack.connections.map(({ sendQueue, receiveQueue, ...connection }) => ({
      node,
      ...connection,
      queued: sendQueue + receiveQueue,
    })),
  ];
  return lines.length === 0 ? [{ node, state: 'idle', local: address }] : lines;
}

function rowOf({ node, state, local, remote, sent, received, queued }: Line): HTMLElement {
  const row = document.createElement('tr');
  const heading = document.createElement('th');
  heading.scope = 'row';
  heading.textContent = node;
  row.append(heading);
  const bytes = [sent, received, queued].map((count) =>
    count === undefined ? '' : sizes.format(count),
  );
  for (const text of [state, local, remote ?? '', ...bytes]) row.insertCell().textContent = text;
  return row;
}
