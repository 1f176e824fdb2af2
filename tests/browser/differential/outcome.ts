/** What a case has caused, and how that differs between an ordinary server and a bundle. */
import type { Stray } from './internet.ts';

export interface Received {
  /** The method, the target and the body. */
  readonly line: string;
  readonly path: string;
  readonly headers: readonly string[];
}

export interface Outcome {
  readonly received: readonly Received[];
  /** The result of the probe's script, or the title of the page that it has led to. */
  readonly shown: string | undefined;
  readonly strays: readonly Stray[];
}

export type Aspect =
  | 'requests'
  | 'repeats'
  | 'headers'
  | 'referer'
  | 'shown'
  | 'unfinished'
  | Stray['to'];

/** Keeps the parts of a request that applications act on, without their random values. */
export function parseRequest(request: string): Received {
  const [head = '', ...body] = request
    .replace(/-+(WebKit|gecko)FormBoundary\w+/gi, 'BOUNDARY')
    .replace(/\{"csp-report".*/, 'REPORT')
    .split('\r\n\r\n');
  const [first = '', ...lines] = head.split('\r\n');
  const [method, target = ''] = first.split(' ');
  const names = ['host', 'referer', 'cookie', 'content-type', 'upgrade'];
  names.push('x-requested-with', 'x-token', 'hx-request', 'hx-boosted', 'turbo-frame');
  if (method !== 'GET') names.push('origin');
  // One probe stands for all, since these differ in every request.
  if (target.endsWith('?metadata'))
    names.push('sec-fetch-site', 'sec-fetch-mode', 'sec-fetch-dest');
  return {
    line: [method, target, ...body].join(' ').replaceAll('\r\n', ' ').trim(),
    path: target.replace(/\?.*/, ''),
    headers: lines
      .map((line) => line.replace(/^[^:]+/, (name) => name.toLowerCase()))
      .filter((line) => names.some((name) => line.startsWith(`${name}:`))),
  };
}

/** Describes the entries that only one list has. */
function changes(expected: readonly string[], actual: readonly string[]): string {
  const only = (sign: string, some: readonly string[], others: readonly string[]): string[] =>
    [...new Set(some)].filter((entry) => !others.includes(entry)).map((entry) => sign + entry);
  return [...only('lacks ', expected, actual), ...only('has ', actual, expected)].join('; ');
}

const linesOf = ({ received }: Outcome): string[] => received.map(({ line }) => line);

/** Caches decide how often a static file is requested, so only the other requests are counted. */
function repeatsOf({ received }: Outcome): string[] {
  return received.flatMap(({ line, path }) => {
    const count = received.filter((other) => other.line === line).length;
    return count > 1 && /(\/|\.html|\.txt)$/.test(path) ? `${line} ${count} times` : [];
  });
}

/** The headers of the requests that both servers have received. */
function headersOf({ received }: Outcome, other: Outcome, names: RegExp): string[] {
  return received
    .filter(({ line }) => other.received.some((request) => request.line === line))
    .flatMap(({ path, headers }) =>
      headers
        .filter((line) => names.test(line))
        .map((line) => `${path.replace(/.*\//, '/')} ${line}`),
    );
}

/** Describes each aspect that differs. */
export function compare(ordinary: Outcome, bundled: Outcome): [Aspect, string][] {
  const strays = (place: Stray['to']): string =>
    bundled.strays
      .flatMap(({ to, method, url }) => (to === place ? `${method} ${url.pathname}` : []))
      .join('; ');
  const headers = (names: RegExp): string =>
    changes(headersOf(ordinary, bundled, names), headersOf(bundled, ordinary, names));
  const aspects: [Aspect, string][] = [
    ['machine', strays('machine')],
    ['host', strays('host')],
    ['requests', changes(linesOf(ordinary), linesOf(bundled))],
    ['repeats', changes(repeatsOf(ordinary), repeatsOf(bundled))],
    ['headers', headers(/^(?!referer:)/)],
    ['referer', headers(/^referer:/)],
    [
      bundled.shown === undefined ? 'unfinished' : 'shown',
      ordinary.shown === bundled.shown ? '' : `${bundled.shown} instead of ${ordinary.shown}`,
    ],
  ];
  return aspects.filter(([, text]) => text !== '');
}
