/** The cases that each row of the table in docs/reference/limits.md stands for. */
import type { Aspect } from './outcome.ts';

interface Difference {
  /** Matches texts such as `img/absolute firefox https name csp`. */
  readonly cases: RegExp;
  /** What may differ. At least one of them must. */
  readonly aspects: readonly Exclude<Aspect, 'machine'>[];
  /** What the bundle's log must say. */
  readonly log?: RegExp;
  /** Whether the browser may cancel the request in time, so that nothing differs. */
  readonly isRace?: boolean;
}

/** The keys are the rows' first cells. */
export const differences: Readonly<Record<string, readonly Difference[]>> = {
  Addresses: [{ cases: /^read-(location|link-attribute)\//, aspects: ['shown'] }],
  '`Referer`': [
    /^(css-(?!filter|clip|relative).*|import|turbo)\/absolute/,
    /^(css-clip-path|frame-srcdoc|tinymce)\/absolute chromium/,
    /^(frame-fetch\/\w+ chromium|worker-blob\/\w+ firefox|frame-sandbox\/\w+ firefox .* plain)/,
  ].map((cases) => ({ cases, aspects: ['referer'] })),
  '`Sec-Fetch-*`': [{ cases: /^fetch-metadata\//, aspects: ['headers'] }],
  'SVG references': [
    { cases: /^css-filter\/absolute/, aspects: ['requests'] },
    { cases: /^(css-clip-path|(fetched-)?svg-fill)\/absolute firefox/, aspects: ['requests'] },
  ],
  Canvas: [{ cases: /^new-image\/absolute firefox/, aspects: ['shown'] }],
  Modules: [
    { cases: /^import-map\/absolute/, aspects: ['shown', 'referer'] },
    { cases: /^worker-module\/absolute firefox https/, aspects: ['requests', 'shown'] },
  ],
  'Synchronous `XMLHttpRequest`': [
    {
      cases: /^xhr-sync\/\w+ chromium/,
      aspects: ['host', 'requests', 'shown'],
      log: /synchronous XMLHttpRequest/,
    },
  ],
  'Policy reports': [
    {
      cases: /^policy-report\/\w+ firefox/,
      aspects: ['host', 'requests'],
      log: /reports of a Content-Security-Policy/,
    },
  ],
  '`fetchLater`, service workers': [
    { cases: /^fetch-later\//, aspects: ['requests', 'shown'] },
    { cases: /^service-worker\//, aspects: ['requests', 'shown'], log: /is not registered/ },
  ],
  'WebSocket in workers': [
    {
      cases: /^worker-web-socket\//,
      aspects: ['requests', 'shown'],
      log: /cannot open a WebSocket/,
    },
  ],
  'Sandboxed frames': [
    {
      cases: /^frame-sandbox(-script\/|\/.* csp)/,
      aspects: ['host', 'requests'],
      log: /sandbox lacks allow-same-origin/,
    },
  ],
  'Frames without a URL': [
    {
      cases: /^frame-location\/absolute/,
      aspects: ['requests', 'shown', 'unfinished'],
      log: /assign a path/,
    },
    {
      cases: /^(frame-written\/\w+ \w+|tinymce\/\w+ firefox) .* csp/,
      aspects: ['requests', 'unfinished'],
      log: /A frame that a script fills cannot load/,
    },
  ],
  'Extra requests': [
    { cases: /^frame-location\/path/, aspects: ['host'] },
    {
      cases: /^(fetched-(object|embed)|frame-written|ckeditor|tinymce)\//,
      aspects: ['host'],
      isRace: true,
    },
  ],
  Icons: [{ cases: /^icon\//, aspects: ['requests'] }],
};
