/** Values and types agree with those of jco's own output. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { transpileBytes } from '@bytecodealliance/jco-transpile';
import { testSeeds } from '../../support/random.ts';
import { root, run, runOk } from '../../support/sdk.ts';
import { roundsSetting } from '../../support/settings.ts';
import { jco as currentJco } from '../http/components.ts';
import { RandomTypes } from './random-types.ts';
import { component, directory, echoing, libraryWit, start } from './support.ts';

async function transpile(program: Uint8Array, name: string): Promise<Record<string, Uint8Array>> {
  const { files } = await transpileBytes(program, { name, instantiation: 'sync' });
  for (const [path, bytes] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), bytes);
  }
  return files;
}

writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');

/** A result at the top is returned or thrown. */
async function outcomeOf(call: () => unknown): Promise<unknown> {
  try {
    return { returned: await call() };
  } catch (error) {
    // jco throws some payloads as they are.
    if (!(error instanceof Error)) return { thrown: error };
    if (!('payload' in error)) throw error;
    return { thrown: error.payload };
  }
}

for (const seed of testSeeds(roundsSetting(2, 20))) {
  test(`random values of random types pass as they do through jco, seed ${seed}`, async (t) => {
    const random = new RandomTypes(seed);
    const signatures = Array.from({ length: 30 }, () =>
      Array.from({ length: 1 + random.below(4) }, () => random.type()),
    );
    const wits = signatures.map((types) => types.map(({ wit }) => wit));
    const program = await echoing(random.definitions, wits);
    let [received, answer]: unknown[] = [];
    const importOf =
      ([result = '']: string[]) =>
      (...args: unknown[]): unknown => {
        received = args;
        if (!result.startsWith('result')) return answer;
        const { tag, val } = answer as { tag: string; val: unknown };
        if (tag === 'ok') return val;
        throw Object.assign(new Error('expected'), { payload: val });
      };
    const page = Object.fromEntries(wits.map((types, i) => [`pass${i}`, importOf(types)]));
    const imports = { 'test:mine/page': page };
    const files = await transpile(program, `seed${seed}`);
    const { instantiate } = await import(join(directory, `seed${seed}.js`));
    const theirs = instantiate(
      (path: string) => new WebAssembly.Module(files[path] as never),
      imports,
    ).api;
    const { api: ours } = await start(t, { program, imports }).exports;
    assert.deepEqual(Object.keys(ours).sort(), Object.keys(theirs).sort());

    for (const [i, [result, ...params]] of signatures.entries()) {
      const what = wits[i]?.join(' ') ?? '';
      for (let round = 0; round < 5; round++) {
        const args = params.map((param) => param.value());
        answer = result?.value();
        const expected = [await outcomeOf(() => theirs[`pass${i}`](...args)), received];
        const actual = [await outcomeOf(() => ours[`pass${i}`](...args)), received];
        assert.deepEqual(actual, expected, what);
        assert.deepEqual(received, args, what);
      }
      const list = Array.from({ length: 3 }, () => result?.value());
      for (const [from, to] of [
        [ours, theirs],
        [theirs, ours],
      ]) {
        await from[`put${i}`](list);
        await to.load(await from.memory());
        assert.deepEqual(Array.from(await to[`get${i}`]()), list, what);
      }
    }
  });
}

test("Remote makes jco's declarations those of node.exports", async () => {
  await transpile(await component(libraryWit.replace('then: func', 'size: func')), 'library');
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(root, join(directory, 'node_modules/backtab'));
  const source = `import { spawn, type Node, type Remote } from 'backtab';
    import type { Root } from './library.js';
    import type * as Api from './interfaces/test-mine-api.js';
    const node = spawn<Root>({ program: 'library.wasm' });
    export const plain: Node = node;
    const { api } = await node.exports;
    export const same: Remote<typeof Api> = api;
    using journal = await new api.Journal('/log');
    export const position: Promise<number> = journal.append('text', true);
    export const done: Promise<void> = api.close(await api.Journal.create(), journal);
    export const text: Promise<string> = api.readLabel({ text: () => 'plain' });
    export const later: Promise<string> = api.readLabel({ text: async () => 'async' });
    // @ts-expect-error
    api.relay(5);
    // @ts-expect-error
    api.close(api.Journal.create(), journal);
    // @ts-expect-error
    export const count: number = api.liveJournals();`;
  writeFileSync(join(directory, 'page.ts'), source);
  const options = '--noEmit --strict --skipLibCheck --module nodenext --target esnext page.ts';
  const tsc = [join(root, 'node_modules/typescript/bin/tsc'), ...options.split(' ')];
  const { status, stdout } = await run(process.execPath, tsc, { cwd: directory });
  assert.deepEqual([status, stdout], [0, '']);
});

for (const backend of ['qjs', 'starlingmonkey']) {
  test(`a library of jco componentize runs, with the back end ${backend}`, async (t) => {
    const wit = `package test:mine;
      interface page { resource label { constructor(text: string); text: func() -> string; } }
      interface api {
        resource counter { constructor(start: u32); bump: func() -> u32; }
        greet: func(name: string) -> string;
      }
      world w { import page; export api; }`;
    const source = `import { Label } from 'test:mine/page';
      class Counter { constructor(start) { this.count = start; } bump() { return ++this.count; } }
      export const api = { Counter, greet: (name) => 'hej ' + new Label(name).text() };`;
    writeFileSync(join(directory, 'script.wit'), wit);
    writeFileSync(join(directory, 'script.js'), source);
    const args = `componentize script.js --wit script.wit --backend ${backend} --out script.wasm`;
    await runOk(process.execPath, [await currentJco(), ...args.split(' ')], { cwd: directory });
    function Label(name: string): object {
      return { text: () => name.toUpperCase() };
    }
    const program = readFileSync(join(directory, 'script.wasm'));
    const { api } = await start(t, { program, imports: { 'test:mine/page': { Label } } }).exports;
    assert.equal(await api.greet('åsa'), 'hej ÅSA');
    using counter = await new api.Counter(4);
    assert.deepEqual([await counter.bump(), await counter.bump()], [5, 6]);
  });
}
