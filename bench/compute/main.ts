/**
 * The suite `compute`: Lua, SQLite and zlib doing work that needs only the CPU, on Linux and in a tab,
 * built in several ways. Prints a table and writes build/bench/compute.json.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import type * as backtab from '../../shim/src/index.ts';
import { nativeProgram, programs } from '../../ports/sqlite/testing.ts';
import { buildProgram, sourceOf } from '../../ports/testing.ts';
import { root } from '../../tests/e2e/support/tool.ts';
import { makeScripts } from '../sqlite/scripts.ts';
import { inBrowsers, inTab } from '../support/in-browsers.ts';
import { save, table } from '../support/report.ts';
import { optimize } from './wasm-opt.ts';

const ROUNDS = 3;

/** From the root, because make takes no spaces in paths. */
const OUT = 'build/bench/compute';

/** The options of each build for tabs, by its directory. */
const flags = { default: '-O2', simd: '-O2 -msimd128', lto: '-O2 -flto' };
const builds = [...Object.keys(flags), 'wasm-opt'];

/** Commands that print a result and their milliseconds. Arguments with a slash are input files. */
const workloads = {
  Lua: ['lua', 'bench/compute/work.lua'],
  'Lua, second call': ['lua', 'bench/compute/work.lua', 'again'],
  SQLite: ['sqlite', ':memory:', `${OUT}/settings.sql`, `${OUT}/speedtest1.sql`],
  zlib: ['zlib', `${programs}/sqlite3.c`],
} as const;

const sources = [
  `lua=${await sourceOf('lua')}`,
  `zlib=${await sourceOf('zlib')}`,
  `sqlite=${programs}`,
];

function build(): void {
  const run = (command: string, ...args: string[]): void => {
    execFileSync(command, args, { cwd: root, stdio: 'inherit' });
  };
  const make = (directory: string, compiler: string, options: string): void => {
    const variables = [`out=${OUT}/${directory}`, `compiler=${compiler}`, `flags=${options}`];
    run('make', '--silent', '-f', 'bench/compute/Makefile', ...variables, ...sources);
  };
  buildProgram('sqlite');
  make('linux', 'cc', '-O2');
  for (const [name, options] of Object.entries(flags)) make(name, './backtab cc', options);
  mkdirSync(join(root, OUT, 'wasm-opt'), { recursive: true });
  for (const [program] of Object.values(workloads)) {
    const [from, to] = [join(root, OUT, 'default', program), join(root, OUT, 'wasm-opt', program)];
    const made = statSync(to, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (made < statSync(from).mtimeMs) optimize(from, to);
  }
  const [speedtest1] = makeScripts(nativeProgram('speedtest1'), 15);
  writeFileSync(join(root, OUT, 'speedtest1.sql'), speedtest1?.sql ?? '');
  writeFileSync(join(root, OUT, 'settings.sql'), 'PRAGMA temp_store = memory; SELECT 1;');
}

function runInPage(page: Page, program: string, args: readonly string[]): Promise<string> {
  return page.evaluate(
    async (url, program, args) => {
      // cast: the package that the page serves is the one whose types are imported above.
      const { spawn } = (await import(url)) as typeof backtab;
      const files: Record<string, Uint8Array> = {};
      for (const path of args.filter((argument) => argument.includes('/'))) {
        files[`/${path}`] = await (await fetch(path)).bytes();
      }
      const node = spawn({ program, args, files });
      const stderr = new Response(node.stderr).text();
      return (await new Response(node.stdout).text()) + (await stderr);
    },
    '/shim/dist/index.js',
    program,
    args,
  );
}

/** The shortest time of each build in milliseconds, by workload. Other load only adds to a time. */
async function measure(page: Page): Promise<Record<string, Record<string, number>>> {
  const figures: Record<string, Record<string, number>> = {};
  for (const [workload, [program, ...args]] of Object.entries(workloads)) {
    const times: Record<string, number> = (figures[workload] = {});
    let expected: string | undefined;
    for (let round = 0; round < ROUNDS; round++) {
      for (const name of ['linux', ...builds]) {
        const path = `${OUT}/${name}/${program}`;
        const printed =
          name === 'linux'
            ? execFileSync(join(root, path), args, { cwd: root, encoding: 'utf8' })
            : await runInPage(page, path, args);
        const [result, milliseconds] = printed.trim().split(' ');
        expected ??= result;
        if (result !== expected) throw new Error(`${path} printed ${printed}, not ${expected}`);
        times[name] = Math.min(times[name] ?? Infinity, Number(milliseconds));
      }
    }
  }
  return figures;
}

build();
const figures = await inBrowsers((pages) => inTab(pages, measure));
save('compute', figures);
for (const [browser, byProgram] of Object.entries(figures)) {
  const rows = Object.entries(byProgram).map(([program, { linux = NaN, ...times }]) => [
    program,
    `${linux.toFixed(0)} ms`,
    ...builds.map((name) => `${((times[name] ?? NaN) / linux).toFixed(2)}×`),
  ]);
  console.log(`${table([[browser, 'Linux', ...builds], ...rows])}\n`);
}
