/** `Remote` and `Imports`, with the declarations that `jco types` generates. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { typeErrors } from '../../packages/docs/modules.ts';
import { runOk } from '../../support/sdk.ts';
import { jco } from '../http/components.ts';
import { directory } from './support.ts';

const types = ['types', join(import.meta.dirname, 'typed.wit'), '--name', 'world', '-o'];
await runOk(await jco(), [...types, 'plain'], { cwd: directory });
await runOk(await jco(), [...types, 'whole', '--instantiation'], { cwd: directory });

/** Each of the `wrong` statements must fail to compile. */
async function check(right: string, wrong: string[]): Promise<void> {
  const source = `import { ComponentError, spawn, type Imports } from 'backtab';
    import type * as World from '${directory}/plain/world.js';
    import type * as Clock from '${directory}/plain/interfaces/my-app-clock.js';
    import type * as Page from '${directory}/plain/interfaces/my-app-page.js';
    import type { ImportObject } from '${directory}/whole/world.js';
    ${right}
    ${wrong.map((line) => `// @ts-expect-error\n${line};`).join('\n')}`;
  assert.equal(await typeErrors({ 'page.mts': source }, { lib: ['ESNext', 'DOM'] }), '');
}

test('an export takes a Map or pairs, and returns pairs', () =>
  check(
    `const { api, sum } = await spawn<typeof World>({ program: 'a.wasm' }).exports;
    const pairs: [number, number][] = await sum(new Map([[1, 2]]));
    await sum(await sum([[1, 2]] as const));
    const entry = await api.echo({ scores: new Map(), pixels: new Uint8ClampedArray(), at: { x: 1 } });
    const parts: [[string, number][], Uint8Array] = [entry.scores, entry.pixels];
    await api.echo(entry);
    for (const [name, table] of await (await new api.Table(new Map([['a', 1]]))).split()) {
      const inner: Promise<unknown[]> = table.split();
      table[Symbol.dispose]();
    }
    await api.show({ count: async (words) => new Map(words.slice(1)) });`,
    [
      '(await sum([])).get(1)',
      'entry.scores.size',
      "sum(new Map([['a', 1]]))",
      'sum({ 1: 2 })',
      'api.show({ count: (words: Map<string, number>) => words })',
    ],
  ));

test('Imports accepts what spawn can call, and nothing else', () =>
  check(
    `class Label {
      constructor(readonly text: string) {}
      static blank = async () => new Label('');
      count(words: [string, number][]) { return new Map(words); }
    }
    class Token { #id = 1; async id() { return this.#id; } }
    const page = {
      Label,
      make: () => new Token(),
      take: (token: Token) => token.id(),
      async ask(entry) {
        if (entry.scores.length === 0) throw new ComponentError({ tag: 'gone' });
        return entry;
      },
      lookup: (key) => (key === undefined ? key : [new Map([[key, 1n]]), [[key, 2n]]]),
    } satisfies Imports<typeof Page>;
    const clock = { now: async () => 1 };
    const others = { primary: clock, 'backup-clock': clock, 'inline-one': { twice: (n: number) => 2 * n } };
    const all = { ...others, 'my:app/page': page, nowMs: () => 1n, log() {} };
    type All = Imports<ImportObject>;
    const lines: string[] = [];
    spawn({ program: 'a.wasm', imports: { ...all, log: (line) => lines.push(line.trim()) } satisfies All });
    ({ ...others, 'my:app/page@1.0.0': page, 'my:app/types@1.0.0': {}, nowMs: async () => 1n, async log() {} }) satisfies All;
    ({ ...others, 'my:app/page': page, 'now-ms': { default: () => 1n }, log: { default: (line) => line.trim() } }) satisfies All;
    ({ primary: clock }) satisfies Imports<{ primary: typeof Clock; 'wasi:clocks/wall-clock@0.2.0': typeof clock }>;
    spawn<typeof World>({ program: 'a.wasm', imports: { anything: 1 } });`,
    [
      ...[
        'primary: undefined',
        'primary: {}',
        "primary: { now: () => '1' }",
        "primary: { now: async () => '1' }",
        'primary: { now: (zone: string) => 1 }',
        'secondary: clock',
        'nowMs: () => {}',
        'log: (line: number) => {}',
        ...[
          'Label: Token',
          'Label: class { count = () => [] }',
          'Label: class { static blank = Label.blank }',
          'make: () => ({})',
          'take: (token: string) => {}',
          'lookup: (key: string) => undefined',
          "lookup: () => [new Map([['a', 'b']])]",
          'ask: (entry: Page.Entry) => entry',
          'lookUp: page.lookup',
        ].map((member) => `'my:app/page': { ...page, ${member} }`),
      ].map((member) => `({ ...all, ${member} }) satisfies All`),
      '({ ...others, nowMs: () => 1n, log() {} }) satisfies All',
      "({ ...others, 'my:app/page': page, log() {} }) satisfies All",
      '({ sum: () => [] }) satisfies Imports<typeof World>',
    ],
  ));
