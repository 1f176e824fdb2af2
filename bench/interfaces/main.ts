/** The suite `interfaces`: awaited calls of a component's exports, beside bare messages to a worker. */
import { MessageChannel, Worker } from 'node:worker_threads';
import { componentEmbed, componentNew, parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import * as backtab from 'backtab';
import { browserTitle } from '../../cli/src/browser/browsers.ts';
import { PACKAGE } from '../../tests/support/spawned.ts';
import { inBrowsers, inTab } from '../support/in-browsers.ts';
import { median } from '../support/report.ts';
import { report } from '../support/rows.ts';
import { ECHO, measure, type EchoPort } from './measure.ts';

const witSource = `package bench:calls; world calls {
  import next: func(a: u32) -> u32;
  export add: func(a: u32, b: u32) -> u32;
  export relay: func(a: u32) -> u32;
  export echo: func(items: list<f32>) -> list<f32>;
}`;
const binary = await parse(`(module
  (import "$root" "next" (func $next (param i32) (result i32)))
  (memory (export "memory") 17)
  (func (export "cabi_realloc") (param i32 i32 i32 i32) (result i32) i32.const 16)
  (func (export "add") (param i32 i32) (result i32) (i32.add (local.get 0) (local.get 1)))
  (func (export "relay") (param i32) (result i32) (call $next (local.get 0)))
  (func (export "echo") (param i32 i32) (result i32)
    (i32.store (i32.const 0) (local.get 0)) (i32.store (i32.const 4) (local.get 1)) i32.const 0))`);
const program = await componentNew(await componentEmbed({ witSource, binary }));

const rows = [
  ['A call with two numbers', 'call', 'A bare `postMessage` round trip', 'message'],
  ['A call that calls an import', 'callWithImport', 'Two such round trips', 'twoMessages'],
  [
    'A call with 1 MiB of `f32`, there and back',
    'listCall',
    'A bare transfer of a copy',
    'transfer',
  ],
] as const;

function reportTimes(where: string, times: Record<string, number[]>): void {
  for (const [what, ours, name, bare] of rows) {
    const baseline = { name: `${name} in ${where}`, value: median(times[bare] ?? []) };
    const value = median(times[ours] ?? []);
    report({ table: 'interfaces', what, where, unit: 'µs', value, baseline });
  }
}

const { port1, port2 } = new MessageChannel();
const options = { eval: true, workerData: port2, transferList: [port2] };
const worker = new Worker(`(${ECHO})(require('node:worker_threads').workerData)`, options);
// cast: a port of Node.js has the members of a browser's too.
reportTimes('Node.js', await measure(backtab, program, port1 as unknown as EchoPort));
await worker.terminate();

const inPage = `import('${PACKAGE}').then((backtab) => {
  const script = URL.createObjectURL(new Blob([${JSON.stringify(`(${ECHO})(self)`)}]));
  return (${String(measure)})(backtab, new Uint8Array([${program.join()}]), new Worker(script));
})`;
await inBrowsers(async (pages) => {
  // cast: the result of `measure`.
  const times = (await inTab(pages, (page) => page.evaluate(inPage))) as Record<string, number[]>;
  reportTimes(browserTitle(pages.browser), times);
});
