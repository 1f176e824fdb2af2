/**
 * Today's types and parsers accept the examples of all released manuals. This covers, without running
 * them, also those that only a release can run, and those that are only a part of a program.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import type { Command } from 'commander';
import { forEachChild, parse, type SyntaxNode } from 'unbash';
import { commandLine } from '../../cli/src/command-line.ts';
import { completeArguments } from '../../cli/src/common/flags/complete-arguments.ts';
import { parseCluster } from '../../cli/src/up/cluster.ts';
import { typeErrors } from '../packages/docs/modules.ts';
import { root } from '../support/sdk.ts';
import { releasedEditions } from './manuals/editions.ts';

const editions = releasedEditions().filter(({ page }) => !page.startsWith('docs/reference/api/'));

/** Each distinct text in one of these languages, with the newest place that has it. */
function textsIn(language: string): Map<string, string> {
  const places = editions.flatMap(({ name, blocks }) =>
    blocks
      .filter((block) => block.language === language)
      .map(({ text, line }) => [text, `${name}:${line}`] as const),
  );
  return new Map(places.reverse());
}

function commandsIn(node: SyntaxNode): string[][] {
  const commands: string[][] = [];
  if (node.type === 'Command' && node.name)
    commands.push(
      [node.name, ...node.args].map((word) => (word.type === 'Word' ? word.value : word.text)),
    );
  forEachChild(node, (child) => void commands.push(...commandsIn(child)));
  return commands;
}

/** The arguments of each call of a program in the blocks of `sh`, with its place. */
const callsOf = (program: string): [string[], string][] =>
  [...textsIn('sh')].flatMap(([text, place]) =>
    commandsIn(parse(text))
      .map((words) => (words[0] === 'npx' ? words.slice(1) : words))
      .filter(([name = '']) => basename(name) === program)
      .map((words): [string[], string] => [words.slice(1), place]),
  );

function withoutActions(command: Command): Command {
  for (const each of command.commands) withoutActions(each);
  return command.commands.length > 0 ? command : command.action(() => undefined);
}

test('the tool accepts every command line', () => {
  const calls = callsOf('backtab');
  assert(calls.length > 150, `${calls.length} command lines`);
  for (const [words, place] of calls) {
    const program = withoutActions(commandLine(() => undefined));
    assert.doesNotThrow(
      () => program.parse(completeArguments(program, words), { from: 'user' }),
      `${place}: backtab ${words.join(' ')}`,
    );
  }
});

test('the Makefile has every target that a page tells users to make', () => {
  const makefile = readFileSync(join(root, 'Makefile'), 'utf8');
  const targets = callsOf('make').flatMap(([words]) =>
    words.filter((word) => /^[a-z-]+$/.test(word)),
  );
  assert(targets.includes('demo'));
  for (const target of new Set(targets))
    assert.match(makefile, RegExp(`^([\\w-]+ )*${target}( [\\w-]+)*:`, 'm'), target);
});

test('every cluster file, and every node for one, is valid', () => {
  const files = [...textsIn('json')].filter(
    ([text]) => /"(nodes|server)":/.test(text) && !text.includes('"backtab-failure"'),
  );
  assert(files.length > 10, `${files.length} cluster files`);
  for (const [text, place] of files) {
    // A single node is for the cluster file of its page, which has a node `init`.
    const init = '{ "name": "init", "program": "init.wasm", "setup": true }';
    parseCluster(text.includes('"nodes"') ? text : `{ "nodes": [${init}, ${text}] }`, place);
  }
});

/** The examples in JavaScript are not written for a type checker, and use libraries that are not here. */
const NOT_ABOUT_BACKTAB = [
  /Cannot find module '(?!@?backtab)/,
  /Cannot find name 'server'/,
  /'glob' does not exist on type 'ImportMeta'/,
  /'list' is possibly 'null'/,
  // A test in TypeScript names its server's type.
  /\.mjs\(.*'psql' does not exist on type 'TestServer<Server>'/,
  // jco has not generated the type that this example gives to `Imports`. Its page's test does that.
  /interfaces\.md\/main\.mts.*a world's module declares only exports/,
];

test('every module fits the types of the packages', async () => {
  const extensions: Record<string, string> = { js: 'js', javascript: 'js', jsx: 'jsx', ts: 'ts' };
  const files: Record<string, string> = {};
  const seen = new Set<string>();
  for (const { name, blocks } of editions) {
    const modules = blocks.filter(
      ({ language, text }) => language in extensions && /\b(import|require)\b/.test(text),
    );
    // The modules of a page can import each other.
    const key = JSON.stringify(modules.map(({ text }) => text));
    if (seen.has(key)) continue;
    seen.add(key);
    for (const { language, file, line, text } of modules)
      files[join('manual', name.replace(':', '/'), file ?? `${line}.${extensions[language]}`)] =
        text;
  }
  assert(Object.keys(files).length > 80, `${Object.keys(files).length} modules`);
  const errors = await typeErrors(files, {
    ...{ module: 'Preserve', moduleDetection: 'force', jsx: 'preserve', skipLibCheck: true },
    ...{
      target: 'ESNext',
      lib: ['ESNext', 'DOM'],
      types: ['node'],
      typeRoots: [join(root, 'node_modules/@types')],
    },
    ...{ noImplicitAny: false, allowImportingTsExtensions: true },
    paths: {
      '@backtab/*': [join(root, 'ports/*/server.ts'), join(root, 'ports/*.ts')],
    },
  });
  // The sources of the packages are checked under other options.
  const lines = errors.split('\n').filter((line) => /^(?!\.\.\/)\S/.test(line));
  assert.deepEqual(
    lines.filter((line) => !NOT_ABOUT_BACKTAB.some((pattern) => pattern.test(line))),
    [],
  );
});
