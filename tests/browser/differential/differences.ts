/** The cases that each row of the manual's table of differences stands for. */
import type { Aspect } from './outcome.ts';

export interface Difference {
  /** The row's first cell. */
  readonly row: string;
  /** Matches texts such as `img/absolute firefox https name csp`. Each of these cases must differ. */
  readonly cases: RegExp;
  /** What may differ. */
  readonly aspects: readonly Aspect[];
  /** What the bundle's log must say. No request may leave the bundle without it. */
  readonly log?: RegExp;
}

export const differences: readonly Difference[] = [
  {
    row: 'Addresses that scripts read',
    cases: /^read-(location|link-attribute)\//,
    aspects: ['shown'],
  },
  {
    row: '`Referer`',
    cases: /^(css-(?!filter|relative).*|import)\/absolute /,
    aspects: ['referer'],
  },
  { row: '`Sec-Fetch-*`', cases: /^fetch-metadata\//, aspects: ['headers'] },
  { row: 'SVG references', cases: /^css-filter\/absolute /, aspects: ['requests'] },
  {
    row: 'Synchronous `XMLHttpRequest`',
    cases: /^xhr-sync\/\w+ chromium/,
    aspects: ['host', 'requests', 'shown'],
    log: /synchronous XMLHttpRequest/,
  },
  { row: '`fetchLater`', cases: /^fetch-later\//, aspects: ['requests', 'shown'] },
  {
    row: 'Service workers',
    cases: /^service-worker\//,
    aspects: ['requests', 'shown'],
    log: /service worker/,
  },
  {
    row: 'WebSocket in workers',
    cases: /^worker-web-socket\//,
    aspects: ['requests'],
    log: /cannot open a WebSocket/,
  },
  { row: 'Icons', cases: /^icon\//, aspects: ['requests'] },
];
