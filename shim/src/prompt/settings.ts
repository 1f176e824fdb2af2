/** Reads what an element is to run from its markup. */
import { specifierOf } from '../common/package-name.ts';
import { messageOf } from '../thrown.ts';
import { wordsOf } from './words.ts';

/** The attributes that are options of the same name. */
const plainOptions = ['program', 'disk', 'name', 'network'];

/** The attributes that say what runs. */
export const settingAttributes = [...plainOptions, 'server', 'args', 'init', 'shared', 'options'];

/** What one session runs. */
export interface Settings {
  /** A package's name or URL. Without it, `options` has a program. */
  readonly server: string | undefined;
  /** Imports that package, if the page has registered it. */
  readonly load: (() => Promise<unknown>) | undefined;
  readonly options: Readonly<Record<string, unknown>>;
  readonly input: string;
}

const loaders = new Map<string, () => Promise<unknown>>();

/**
 * Tells the elements how to import a server package under a bundler.
 *
 * @param name - The value of their attribute `server`, such as `postgres-18`.
 * @param load - Called at each start, such as `() => import('@backtab/postgres-18')`.
 */
export function registerServer(name: string, load: () => Promise<unknown>): void {
  if (typeof name !== 'string')
    throw new TypeError("registerServer needs a name first, such as 'postgres-18'");
  if (typeof load !== 'function')
    throw new TypeError(`registerServer needs a function that imports ${specifierOf(name)}`);
  loaders.set(specifierOf(name), load);
}

/**
 * @param more - The element's property `options`.
 * @throws Error with the cause and the remedy.
 */
export function settingsOf(element: Element, more: unknown): Settings {
  const attribute = (name: string): string | undefined => element.getAttribute(name)?.trim();
  const options = { ...objectOf(attribute('options')), ...objectOf(more) };
  for (const name of plainOptions) if (element.hasAttribute(name)) options[name] = attribute(name);
  if (element.hasAttribute('shared')) options['shared'] = true;
  const [server, args, init] = [
    attribute('server') || undefined,
    ...['args', 'init'].map(attribute),
  ];
  if (Boolean(server) === Boolean(options['program']))
    throw new Error(
      'the element needs either a server, such as server="postgres-18", or a program, such as program="app.wasm"',
    );
  if (args !== undefined) {
    if (/["']/.test(args.replaceAll(/"[^"]*"|'[^']*'/g, '')))
      throw new Error('a quote in the attribute args is not closed; close it, or put it in quotes');
    options['args'] = wordsOf(args);
  }
  if (init !== undefined) {
    if (server === undefined || /^$|;$|\n/.test(init))
      throw new Error(
        'the attribute init takes the URL of a script for a database; put other input between the tags',
      );
    options['init'] = new URL(init, element.baseURI);
  }
  return { server, load: loaders.get(specifierOf(server ?? '')), options, input: inputOf(element) };
}

function objectOf(given: unknown): Record<string, unknown> {
  const advice = `options must be a JSON object, such as options='{"env": {"TZ": "UTC"}}'`;
  let value: unknown;
  try {
    value = typeof given === 'string' ? JSON.parse(given) : (given ?? {});
  } catch (cause) {
    throw new Error(`${advice}: ${messageOf(cause)}`, { cause });
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new Error(advice);
  if ('then' in value) throw new Error('options is a promise; await it');
  return { ...value };
}

/** Returns an element's text, without the blank lines around it and the indentation of the markup. */
export function inputOf(element: Element): string {
  const blocks = [...element.querySelectorAll('pre, script')];
  return (blocks.length > 0 ? blocks : [element]).map((it) => dedent(textOf(it))).join('\n');
}

/** Highlighters end lines with `<br>`, and add buttons. */
function textOf(node: Node): string {
  if (node instanceof Text) return node.data;
  if (node.nodeName === 'BUTTON') return '';
  const text = Array.from(node.childNodes, textOf).join('');
  return ['BR', 'P'].includes(node.nodeName) ? `${text}\n` : text;
}

function dedent(text: string): string {
  const lines = text
    .trimEnd()
    .replace(/^\s*\n/, '')
    .split(/\r\n?|\n/);
  const indents = lines.map((line) => line.search(/\S/)).filter((indent) => indent >= 0);
  const common = Math.min(...indents);
  return lines.map((line) => line.slice(common)).join('\n');
}
