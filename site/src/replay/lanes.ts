/** The pictures of the timeline, in which each node has a lane. */
import type { SimEvent } from '../../../shim/src/sim/index.ts';
import { svg } from '../raft/svg.ts';
import { groupOf, groups } from './events.ts';

/** The width of the overview, in its own units. */
const COLUMNS = 600;

/** The distance of two lanes in a row of the list, and the height of that row, in pixels. */
const LANE_WIDTH = 14;
export const ROW_HEIGHT = 24;

/** One node's events from left to right. They are evenly spaced, since most are only microseconds apart. */
export function drawLane(parent: Element, node: string, events: readonly SimEvent[]): void {
  const columns = new Map(groups.map((group) => [group, new Set<number>()]));
  const scale = COLUMNS / Math.max(events.length - 1, 1);
  for (const [index, event] of events.entries()) {
    if (event.node === node) columns.get(groupOf(event))?.add(Math.round(index * scale));
  }
  const lane = svg(parent, 'svg', { viewBox: `0 0 ${COLUMNS} 10`, preserveAspectRatio: 'none' });
  for (const [group, places] of columns) {
    const stroke = group === 'fault' ? '0v10' : '2v6';
    const d = Array.from(places, (place) => `M${place} ${stroke}`).join('');
    svg(lane, 'path', { d, 'data-group': group });
  }
}

/** A row's part of a sequence diagram: a dot on the node's line, and a line to the peer of a message. */
export function drawRow(parent: Element, nodes: readonly string[], { node, peer }: SimEvent): void {
  const x = (name: string): number => (nodes.indexOf(name) + 0.5) * LANE_WIDTH;
  const y = ROW_HEIGHT / 2;
  const row = svg(parent, 'svg', { width: nodes.length * LANE_WIDTH, height: ROW_HEIGHT });
  const lines = nodes.map((name) => `M${x(name)} 0v${ROW_HEIGHT}`).join('');
  svg(row, 'path', { class: 'lanes', d: lines });
  if (peer !== undefined) svg(row, 'path', { d: `M${x(node)} ${y}H${x(peer)}` });
  if (nodes.includes(node)) svg(row, 'circle', { cx: x(node), cy: y, r: 4 });
}
