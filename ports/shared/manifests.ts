/** Reads the files in which Drizzle, Sqitch and Liquibase list their migrations. */
import { FolderError, marked, RUN_THE_TOOL, uncompressed, type Listing } from './listing.ts';
import { hasVersion, isNumbered, SQL } from './migrations.ts';
import { resolve } from './places.ts';

export const JOURNAL = 'meta/_journal.json';

function missing(path: string, manifest: string): Error {
  return new FolderError(`lacks ${path}, which ${manifest} lists; add it, or ${RUN_THE_TOOL}`);
}

/** The files of Drizzle's journal, in its order. */
export async function journalFiles(folder: Listing): Promise<string[]> {
  const names: string[] = [];
  try {
    JSON.parse(await folder.text(JOURNAL), (key, value) => {
      if (key === 'tag') names.push(`${value}.sql`);
    });
  } catch (cause) {
    throw new FolderError(`has a ${JOURNAL} that is not valid JSON; correct it`, { cause });
  }
  const paths = new Map(folder.paths.map((path) => [uncompressed(path), path]));
  return names.map((name) => {
    const path = folder.paths.includes(name) ? name : paths.get(name);
    if (path === undefined) throw missing(name, JOURNAL);
    return path;
  });
}

/** Sqitch's plan, for a project or its folder `deploy`, and the way to the scripts. */
export async function sqitchPlan(folder: Listing): Promise<{ text: string; prefix: string }> {
  if (folder.paths.includes('sqitch.plan'))
    return { text: await folder.text('sqitch.plan'), prefix: 'deploy/' };
  const isDeploy = folder.path.endsWith('/deploy/');
  return { text: isDeploy ? await folder.text('../sqitch.plan') : '', prefix: '' };
}

/** The scripts of Sqitch's plan, in its order. */
export async function plannedFiles(folder: Listing): Promise<string[]> {
  const { text, prefix } = await sqitchPlan(folder);
  if (text === '') {
    folder.warn(
      `has scripts of Sqitch, such as ${folder.scripts[0]}, without their order, so all run by name; name the folder that has sqitch.plan, or ${RUN_THE_TOOL}`,
    );
    return [...folder.scripts];
  }
  if (/^\s*-/m.test(text))
    throw new FolderError(`has a sqitch.plan that reverts a change; ${RUN_THE_TOOL}`);
  const names = Array.from(text.matchAll(/^[ \t+]*([^\s%#+][^\s[]*)/gm), ([, name = '']) => name);
  const isTag = (name: string): boolean => name.startsWith('@');
  return names.flatMap((name, index) => {
    if (isTag(name)) return [];
    // The earlier script of a reworked change is named after a tag between the two.
    const next = names.indexOf(name, index + 1);
    const tags = next < 0 ? [''] : names.slice(index, next).filter(isTag).toReversed();
    const paths = tags.map((tag) => `${prefix}${name}${tag}.sql`);
    const path = paths.find((each) => folder.paths.includes(each));
    if (path === undefined) throw missing(paths[0] ?? name, 'sqitch.plan');
    return [path];
  });
}

export const LIQUIBASE_HEADER = /^\s*--\s*liquibase formatted/i;
const STRUCTURED = /\.(xml|ya?ml|json|groovy)$/i;

/** Liquibase's changelogs that are not SQL. Beside scripts, a folder without a number is not searched. */
export function changelogsOf(folder: Listing): Promise<string[]> {
  const isSearched = (path: string): boolean =>
    folder.scripts.length === 0 || !path.includes('/') || isNumbered(path);
  const paths = folder.paths.filter((path) => STRUCTURED.test(path) && isSearched(path));
  return marked(folder, paths, /<databaseChangeLog\b|\bdatabaseChangeLog["']?\s*[:{]/);
}

const COMMENT = /<!--[^]*?-->|(?<=^|\s)#.*/g;

/** What XML needs around the content. */
const WRAPPING = /<\?[^>]*>|<\/[^>]*>|<databaseChangeLog[^>]*>/g;

/** The path of an `include`, an `includeAll` or an `sqlFile`, in any of the formats. */
const INCLUDED = /\b(file|path)["']?\s*[:=]\s*(?:"([^"]*)"|'([^']*)'|([^\s,}]+))/g;

/** The parts that change nothing in an empty database, or only decide whether a change runs. */
const ASIDE = 'rollback|preConditions|comment|property';
const ASIDE_IN_XML = new RegExp(String.raw`<(${ASIDE})\b(?:[^>]*/>|[^]*?</\1>)`, 'g');

/** The changes that are not in a file of SQL. */
const CHANGE = String.raw`((add|alter|create|drop|load|merge|modify|rename|set)[A-Z]\w+|insert|update|delete|sql|customChange|executeCommand|rollback)`;

/** Such a change in any of the formats, or what keeps a change from running. */
const ONLY_FOR_LIQUIBASE = new RegExp(
  [
    String.raw`(?<=<|^[ \t-]*)(\w+:)?${CHANGE}(?=[\s/>])`,
    String.raw`(?<=^[ \t-]*|["{,]\s*)${CHANGE}(?="?\s*[:({])`,
    String.raw`\bignore(?="?\s*[:=]\s*"?true)`,
    String.raw`\bcontext\w*(?="?\s*[:=]\s*["']?@)`,
  ].join('|'),
  'm',
);

const CHANGESET_IN_XML = /<changeSet\b[^>]*\bdbms="([^"]*)"[^]*?<\/changeSet>/g;

/** The name of a `property`, which Liquibase puts in place of `${name}`. */
const PROPERTY = /\bproperty\b[^]*?\bname["']?\s*[:=]\s*["']?([\w.-]+)/g;

/** What may skip or move a change. */
const CONDITION = /\b(preConditions|context(Filter)?|labels|runOrder)(?=[\s>]|"?\s*[:=])/;

const OWN_DELIMITER = /\bendDelimiter(?="?\s*[:=](?!\s*["']?;["'\s]))/;

function withoutAsides(changelog: string, text: string): string {
  if (/\.ya?ml$/i.test(changelog)) return withoutYamlAsides(text);
  if (!/\.json$/i.test(changelog)) return text.replaceAll(ASIDE_IN_XML, ' ');
  try {
    const isAside = (key: string): boolean => ASIDE.split('|').includes(key);
    return JSON.stringify(JSON.parse(text), (key, value: unknown) =>
      isAside(key) ? undefined : value,
    );
  } catch {
    return text;
  }
}

/** A key's value has the lines that are indented further, and the items of a list at its own depth. */
function withoutYamlAsides(text: string): string {
  let depth = Infinity;
  const isKept = (line: string): boolean => {
    const indent = /^ *(- )?/.exec(line)?.[0].length ?? 0;
    if (line.trim() === '' || indent > depth) return false;
    depth = new RegExp(`^(${ASIDE}):`).test(line.slice(indent)) ? indent : Infinity;
    return depth === Infinity;
  };
  return text.split(/\r?\n/).filter(isKept).join('\n');
}

/** @param dbms - The value of Liquibase's attribute. */
function isForServer(dbms: string, server: string): boolean {
  const names = dbms.toLowerCase().split(/[, ]+/);
  if (names.includes(`!${server}`)) return false;
  return (
    names.every((name) => /^(!|$)/.test(name)) || names.includes(server) || names.includes('all')
  );
}

async function includesOf(folder: Listing, changelog: string): Promise<string[]> {
  const whole = await folder.text(changelog);
  const text = withoutAsides(changelog, whole.replaceAll(COMMENT, ' '))
    .replaceAll(CHANGESET_IN_XML, (set, dbms: string) =>
      isForServer(dbms, folder.server) ? set : ' ',
    )
    .replaceAll(WRAPPING, ' ');
  const isForOthers = [...text.matchAll(/\bdbms"?\s*[:=]\s*["']?([\w!, ]+)/g)].some(
    ([, dbms = '']) => !isForServer(dbms, folder.server),
  );
  const other = isForOthers ? 'dbms' : ONLY_FOR_LIQUIBASE.exec(text.replaceAll(INCLUDED, ''))?.[0];
  if (other !== undefined) {
    throw new FolderError(
      `has ${changelog}, whose ${other} only Liquibase can apply; ${RUN_THE_TOOL}`,
    );
  }
  for (const form of [CONDITION, OWN_DELIMITER]) {
    const [ignored] = form.exec(whole.replaceAll(COMMENT, ' ')) ?? [];
    if (ignored !== undefined)
      folder.warn(
        `has ${changelog}, whose ${ignored} init ignores; if it matters, ${RUN_THE_TOOL}`,
      );
  }
  const paths = folder.paths.filter((path) => SQL.test(path) || STRUCTURED.test(path)).sort();
  return [...text.matchAll(INCLUDED)].flatMap(([, key, ...forms]) => {
    const named = forms.join('').replace(/^classpath\*?:/, '');
    // Liquibase's search path is not known, so the longest end of the path decides.
    const names = resolve('', named).split('/');
    const ends = names.map((_, index) => names.slice(index).join('/'));
    const found = [resolve(changelog, named), ...ends]
      .map((end) =>
        paths.filter(
          (path) => path === end || (key === 'path' && path.startsWith(end && `${end}/`)),
        ),
      )
      .find((each) => each.length > 0);
    if (found === undefined) throw missing(named, changelog);
    return found.filter((path) => path !== changelog);
  });
}

async function refuseProperties(
  folder: Listing,
  changelog: string,
  scripts: Iterable<string>,
): Promise<void> {
  const text = (await folder.text(changelog)).replaceAll(COMMENT, ' ');
  for (const [, name] of text.matchAll(PROPERTY)) {
    for (const path of scripts) {
      if (SQL.test(path) && (await folder.text(path)).includes(`\${${name}}`))
        throw new FolderError(
          `has ${path}, whose property ${name} only Liquibase can apply; ${RUN_THE_TOOL}`,
        );
    }
  }
}

/** The scripts that Liquibase's root changelog includes, in its order. */
export async function changelogFiles(folder: Listing): Promise<readonly string[]> {
  const changelogs = new Set(await changelogsOf(folder));
  if (changelogs.size === 0) {
    const headed = await marked(folder, folder.scripts, LIQUIBASE_HEADER);
    const isStray = (path: string): boolean =>
      !hasVersion(path) && !headed.includes(path) && headed.every(hasVersion);
    const scripts = folder.scripts.filter((path) => !isStray(path));
    if (scripts.length > 1) {
      folder.warn(
        `has scripts of Liquibase, such as ${scripts[0]}, without the changelog that chooses and orders them, so all run by number; name the folder that has it`,
      );
    }
    return scripts;
  }
  const includes = new Map<string, string[]>();
  for (const changelog of changelogs) {
    const paths = await includesOf(folder, changelog);
    includes.set(changelog, paths);
    for (const path of paths) if (STRUCTURED.test(path)) changelogs.add(path);
  }
  const included = new Set([...includes.values()].flat());
  for (const changelog of changelogs) await refuseProperties(folder, changelog, included);
  const [root, second] = [...changelogs].filter((path) => !included.has(path));
  if (root === undefined || second !== undefined) {
    folder.warn(
      `has no changelog that includes all others, so all scripts run by number; if that matters, ${RUN_THE_TOOL}`,
    );
    return folder.scripts;
  }
  const visited = new Set<string>();
  const visit = (path: string): string[] => {
    if (visited.has(path)) return [];
    visited.add(path);
    return includes.get(path)?.flatMap(visit) ?? [path];
  };
  return visit(root);
}
