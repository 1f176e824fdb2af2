/** Before the tests, names the variables that still point at another server, and how to replace them. */
import { canonicalHost } from '../socket-rules.ts';
import { familyOf, inFormOf, partsOf, type Family, type Parts } from './families.ts';
import { HOST_AND_PORT, KEYWORDS, partOf, portIn, rivalsOf } from './rivals.ts';
import { describeSettings, type Setting } from './settings.ts';
import { keptBy, variablesOf, type Target } from './variables.ts';

/** Writes the option `variables` with these templates, as the user has to. */
export type Spelling = (templates: readonly (readonly [string, string | false])[]) => string;

/** For `backtab/test`. */
export const asObject: Spelling = (templates) =>
  `variables: { ${templates.map(([name, text]) => `${name}: ${text && `'${text}'`}`).join(', ')} }`;

/** For `backtab with`. */
export const asWords: Spelling = (templates) =>
  templates
    .map(([name, text]) => {
      if (text === false) return `variables.${name}:=false`;
      return `variables.${name}=${/^[\w{}:@/+]+$/.test(text) ? text : `'${text}'`}`;
    })
    .join(' ');

/** The words for the parts beside a host, in names and in connection strings. */
const words: Readonly<Record<string, keyof Parts>> = {
  ...{ HOST: 'host', SERVER: 'host', PORT: 'port' },
  ...{ USER: 'user', USERNAME: 'user', UID: 'user', 'USER ID': 'user' },
  ...{ PASSWORD: 'password', PASS: 'password', PWD: 'password' },
  ...{ NAME: 'database', DATABASE: 'database', DB: 'database', DBNAME: 'database' },
};

/**
 * Warns of each such variable.
 *
 * @throws Error instead, for a server with the option `strict`
 */
export function reportStrays(
  targets: readonly Target[],
  settings: readonly Setting[],
  spell: Spelling,
  warn: (message: string) => void,
): void {
  const { variables } = variablesOf(targets, settings);
  const kept = keptBy(targets);
  const reported = new Set<Setting>();
  // A variable that two servers may stand for is reported once.
  for (const target of targets.toSorted((a, b) => Number(!a.strict) - Number(!b.strict))) {
    const family = familyOf(target.env);
    if (family === undefined) continue;
    const ours = partsOf(target.url);
    const left = rivalsOf(target, settings).filter(
      (each) =>
        !(each.name in variables || reported.has(each)) &&
        !leadsTo(ours, each, settings, variables),
    );
    // The native clients' overrides replace the family's other variables.
    const strays = left.filter(({ name }) => !kept.includes(name) && !(name in family.variables));
    for (const each of left) reported.add(each);
    if (strays.length > 0) {
      const settled = [...Object.keys(variables), ...kept];
      const message = describeStrays(target, family, strays, settings, settled, spell);
      if (target.strict === true) throw new Error(message);
      warn(message);
    }
    const portName = Object.keys(family.variables).find(
      (name) => family.variables[name] === 'port' && name in variables,
    );
    const portless = left.filter(({ value }) => family.value.test(value) && portIn(value) === '');
    if (portName !== undefined && portless.length > 0)
      warn(
        `${target.name}: without a port in ${describeSettings(portless)}, clients take the test server's from ${portName}; add the port, such as ${family.defaultPort}`,
      );
  }
}

/** Names such variables and the fix. @param settled - The names that are replaced or kept already. */
export function describeStrays(
  target: Target,
  family: Family,
  strays: readonly Setting[],
  settings: readonly Setting[],
  settled: readonly string[],
  spell: Spelling,
): string {
  const ours = partsOf(target.url);
  const templates = new Map(strays.flatMap((each) => templatesFor(each, ours, family, settings)));
  const fix = [...templates].filter(([name]) => !settled.includes(name));
  const keep = [...new Set(strays.map(({ name }) => name))].map((name) => [name, false] as const);
  return `${target.name}: tests can reach another server through ${describeSettings(strays)}; replace that with ${spell(fix)}, or keep it with ${spell(keep)}`;
}

/** Whether a setting leads to our server, as with a fixed port in `publish`, or a local host beside a replaced port. */
export function leadsTo(
  ours: Parts,
  { name, value }: Setting,
  settings: readonly Setting[],
  variables: NodeJS.ProcessEnv,
): boolean {
  const valuesOf = (other: string): string[] =>
    variables[other] === undefined
      ? settings.filter((each) => each.name === other).map((each) => each.value)
      : [variables[other]];
  const isOurHost = (host: string): boolean => canonicalHost(host) === canonicalHost(ours.host);
  const found = partOf(name);
  if (value.includes('://')) return portIn(value) === ours.port && isOurHost(partsOf(value).host);
  if (found === undefined) return false;
  if (found.part === 'port') return value === ours.port;
  const ports = valuesOf(found.sibling('PORT'));
  return isOurHost(value) && ports.length > 0 && ports.every((port) => port === ours.port);
}

/** The members of `variables` that lead a setting's readers to our server. */
function templatesFor(
  { name, value }: Setting,
  ours: Parts,
  family: Family,
  settings: readonly Setting[],
): [string, string][] {
  const found = partOf(name);
  if (family.value.test(value) || KEYWORDS.test(value) || found === undefined)
    return [[name, templateOf(value, ours, family)]];
  const hasPort = HOST_AND_PORT.test(value);
  // A host alone would lead to the default port of this machine.
  const isNeeded = (word: string, part: keyof Parts): boolean =>
    (part === 'port' && !hasPort) ||
    (settings.some((each) => each.name === found.sibling(word)) &&
      found.sibling('') !== '' &&
      (ours[part] !== '' || (part === 'password' && family.scheme !== 'postgres')));
  return [
    [name, hasPort ? templateOf(value, ours, family) : `{${found.part}}`],
    ...Object.entries(words)
      .filter(([word, part]) => found.sibling(word) !== name && isNeeded(word, part))
      .map(([word, part]): [string, string] => [found.sibling(word), `{${part}}`]),
  ];
}

/** The template for a whole address, in the form of the present value. */
function templateOf(value: string, ours: Parts, family: Family): string {
  if (HOST_AND_PORT.test(value)) return `{host}:{port}${/\/\w/.test(value) ? '/{database}' : ''}`;
  if (KEYWORDS.test(value) && !family.value.test(value)) {
    const filled = value.replaceAll(/([a-z][a-z ]*?) *=[^;]*/gi, (pair, key: string) => {
      const part = words[key.toUpperCase()];
      return part === undefined ? pair : `${key}={${part}}`;
    });
    return filled.includes('{port}') ? filled : `${filled.replace(/;$/, '')};port={port}`;
  }
  if (inFormOf(value, ours) === ours.url) return '{url}';
  const url =
    family.scheme === 'redis'
      ? '{url}'
      : `${family.scheme}://{user}:{password}@{host}:{port}/{database}`;
  const placeholders = {
    url,
    host: '{host}',
    port: '{port}',
    user: '{user}',
    password: '{password}',
    database: '{database}',
  };
  return inFormOf(value, placeholders).replaceAll(/%7B(\w+)%7D/g, '{$1}');
}
