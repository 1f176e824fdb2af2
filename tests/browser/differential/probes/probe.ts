import type { BrowserName } from '../../../../cli/src/browser/browsers.ts';

/**
 * One way to cause a request. In its texts, `@/` is the probe's directory, once as a path and once as
 * an absolute URL, and `~/` is always the path. An ordinary server must get a request for each file
 * that is named so, unless the name starts with `unused`. `#box` selects the element around `html`.
 */
export interface Probe {
  readonly html?: string;
  readonly head?: string;
  /** Headers of the page. */
  readonly headers?: readonly string[];
  /**
   * The body of an async function that returns what the page shows. It has `box`, its first child
   * `element`, and {@link helpers}.
   */
  readonly script?: string;
  /** Bodies, or a status, headers and a body. Other files get a default for their extension. */
  readonly files?: Readonly<Record<string, string | readonly string[]>>;
  /** What the visitor does with the element `#go`. */
  readonly action?: 'click' | 'open in a new tab';
  /** Whether the page is replaced with `a.html`. */
  readonly leaves?: boolean;
  /** Whether `default-src 'self'` forbids it on an ordinary server too. */
  readonly violatesPolicy?: boolean;
  /** The only browser that has the feature. */
  readonly only?: BrowserName;
}

export type Probes = Readonly<Record<string, Probe>>;

/** Makes a probe of each entry, and adds a prefix to its name. */
export function derive<T>(
  prefix: string,
  entries: Readonly<Record<string, T>>,
  make: (entry: T) => Probe,
): Probes {
  return Object.fromEntries(
    Object.entries(entries).map(([name, entry]) => [prefix + name, make(entry)]),
  );
}

/** The start of each page's script. */
export const helpers = `
  const event = (target, ...types) => new Promise((resolve) => {
    for (const type of types) target.addEventListener(type, resolve, { once: true });
  });
  const until = async (check) => {
    while (!check()) await new Promise((resolve) => setTimeout(resolve, 50));
    return check();
  };
  const outcomes = new WeakMap();
  for (const type of ['load', 'loadedmetadata', 'error'])
    document.addEventListener(type, ({ target }) => outcomes.set(target, type), true);
  const loaded = async (target) =>
    outcomes.get(target) ?? (await event(target, 'load', 'loadedmetadata', 'error')).type;
  const message = async (target) => (await event(target, 'message', 'error')).data ?? 'error';
  const text = async (...args) => (await fetch(...args)).text();
  const create = (name, properties) => Object.assign(document.createElement(name), properties);
  const blob = (text, type = 'text/javascript') => URL.createObjectURL(new Blob([text], { type }));
  const title = (frame) => until(() => frame.contentDocument?.title);
  const isDrawn = (image) => until(() => image.offsetWidth === 9);
  const isStyled = (target) => until(() => getComputedStyle(target).color === 'rgb(1, 2, 3)');`;
