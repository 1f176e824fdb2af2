/** How the built tool ends. Needs build/cli and build/wasm. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { assumption } from '../../tests/support/assumption.ts';
import { scratch, startInTerminal, tool, wasm } from './built-tool.ts';

const launcher = join(import.meta.dirname, '../launcher.mjs');
const options = { cwd: scratch, encoding: 'utf8', timeout: 60_000, killSignal: 'SIGKILL' } as const;

let modules = 0;

function moduleWith(code: string): string {
  const path = join(scratch, `${++modules}.mjs`);
  writeFileSync(path, code);
  return path;
}

/** The arguments of `with` for a server that runs `code` when it is stopped. */
function withServer(code: string, command = 'exit 3'): string[] {
  const server = moduleWith(`
    import { createServer } from 'node:net';
    import { Worker } from 'node:worker_threads';
    export const start = async () => ({
      url: 'test://127.0.0.1:1', env: {}, exited: new Promise(() => {}), async stop() { ${code} },
    });`);
  return ['with', server, '--', 'sh', '-c', command];
}

const TIMER = 'setInterval(() => {}, 1000);';
const WAIT = `${TIMER} await new Promise(() => {});`;

const endings: [name: string, status: number, args: string[]][] = [
  ['its work', 0, ['--version']],
  ['a failure of the launcher', 125, ['cc']],
  ['a timer that would spin', 3, withServer('setTimeout(() => { for (;;); });')],
  ['an open socket', 3, withServer("createServer().listen(0, '127.0.0.1');")],
  ['a thread that spins', 3, withServer("new Worker('for (;;);', { eval: true });")],
  ['a late exception', 3, withServer('setImmediate(() => { throw 1; });')],
  ['a handler of beforeExit', 3, withServer("process.on('beforeExit', () => { for (;;); });")],
  ['an uncaught exception', 125, withServer(`setImmediate(() => { throw 1; }); ${WAIT}`)],
  ['a signal', 143, withServer(`process.kill(process.pid); ${WAIT}`)],
  ["a program's timeout", 124, ['run', '--runtime=node', '--timeout=0.1', wasm('ends'), 'sleep']],
];

const observer = moduleWith(`
  if (process.getBuiltinModule('node:worker_threads').isMainThread) {
    process.exit = () => process.kill(process.pid, 'SIGKILL');
    process.on('exit', (status) => console.log('handler', status));
  }`);

function run(args: string[]) {
  const env = { ...process.env, BACKTAB_TOOLCHAIN: scratch, BACKTAB_DISKS: scratch };
  return spawnSync(process.execPath, ['--import', observer, launcher, ...args], {
    ...options,
    env,
  });
}

for (const [name, expected, args] of endings) {
  test(`after ${name}, the tool runs its exit handlers once and ends without process.exit`, () => {
    const { status, stdout, stderr } = run(args);
    assert.equal(status, expected, stderr);
    assert.deepEqual(stdout.match(/handler.*/g), [`handler ${expected}`]);
  });
}

for (const ending of ['finish(3)', 'exitNow(3)']) {
  const name = assumption(
    `${ending} ends a process while V8's threads wait for a collection`,
    'shim/src/nodejs/exit.ts',
  );
  test(name, () => {
    const script = moduleWith(`(await import('${join(tool, '../exit.mjs')}')).${ending};`);
    // With these, process.exit nearly always deadlocks.
    const stress = ['--stress-concurrent-allocation', '--max-old-space-size=32'];
    assert.equal(spawnSync(process.execPath, [...stress, script], options).status, 3);
  });
}

/** Runs `code`, and then forces the end with status 3. */
function forceEnd(code: string, flags: string[] = [], env = {}) {
  const script = moduleWith(`${code}; (await import('${join(tool, '../exit.mjs')}')).exitNow(3);`);
  return spawnSync(process.execPath, [...flags, script], { ...options, env });
}

test('a forced end writes coverage, the compile cache and a heap profile', () => {
  // Node.js turns the cache off while it collects coverage.
  for (const env of [{ NODE_V8_COVERAGE: 'coverage' }, { NODE_COMPILE_CACHE: 'cache' }])
    assert.equal(forceEnd('', [], env).status, 3);
  assert.equal(forceEnd('', ['--heap-prof', '--heap-prof-dir=heap']).status, 3);
  const written = readdirSync(scratch, { recursive: true }).join('\n');
  for (const file of [/^coverage\/./m, /^cache\/.+\/./m, /^heap\/./m]) assert.match(written, file);
});

test('an exit handler that calls process.exit does not make the others run twice', () => {
  const { status, stdout } = forceEnd(
    "process.on('exit', () => console.log('once')).on('exit', () => process.exit(4))",
  );
  assert.deepEqual([status, stdout], [4, 'once\n']);
});

test('a forced end waits for no program after the cleanup, which threads could undo meanwhile', () => {
  const { status, stdout } = forceEnd(`process.on('exit', () => {
    process.getBuiltinModule('node:child_process').spawnSync = () => console.log('waited');
    process.getBuiltinModule('node:module').syncBuiltinESMExports();
  })`);
  assert.deepEqual([status, stdout], [3, '']);
});

test('run ends by itself although its input stays open', async () => {
  const withoutForce = moduleWith(`
    import { syncBuiltinESMExports } from 'node:module';
    import timers from 'node:timers';
    const { setTimeout } = timers;
    timers.setTimeout = (callback, ms) => setTimeout(process.exitCode ? () => {} : callback, ms);
    syncBuiltinESMExports();`);
  const args = ['--import', withoutForce, tool, 'run', '--runtime=node', wasm('ends'), 'exit', '3'];
  assert.deepEqual(await once(spawn(process.execPath, args, options), 'exit'), [3, null]);
});

test('run does not close a file that is its input, which would abort a forced end', () => {
  // The stream of Node.js 26 leaves it open by itself.
  const asInNode24 = moduleWith(`
    import { closeSync, fstatSync, ReadStream } from 'node:fs';
    ReadStream.prototype._destroy = function (error, done) { closeSync(this.fd); done(error); };
    process.on('exit', () => console.log(fstatSync(0).isCharacterDevice()));`);
  const args = ['--import', asInNode24, tool, 'run', '--runtime=node', wasm('ends'), 'exit', '3'];
  const { status, stdout } = spawnSync(process.execPath, args, { ...options, stdio: ['ignore'] });
  assert.equal(status, 3);
  assert.match(stdout, /^true$/m);
});

test('a forced end leaves a shared pipe in blocking mode', () => {
  const script = 'flags() { grep flags /proc/self/fdinfo/1; }; { flags; "$@"; flags; } | cat';
  const command = [process.execPath, tool, 'run', '--runtime=node', wasm('ends'), '_exit'];
  const env = { ...process.env, NODE_OPTIONS: `--import=${moduleWith(TIMER)}` };
  const { stdout } = spawnSync('sh', ['-c', script, 'sh', ...command], { ...options, env });
  assert.match(stdout, /^(flags.*\n)\1$/);
});

test('a forced end restores the terminal that a command has changed', async () => {
  const words = [process.execPath, tool, ...withServer(TIMER, 'stty -echo')];
  const command = words.map((word) => `'${word}'`).join(' ');
  const { out } = await startInTerminal(`stty -g; ${command}; stty -g`).result;
  assert.match(out, /^(\S+\r\n)\1$/);
});

test('a slow reader gets all verdicts of check-history', () => {
  const name = 'h'.repeat(200);
  const event = { process: 0, type: 'invoke', f: 'get', key: 'x' };
  writeFileSync(join(scratch, name), JSON.stringify(event));
  const command = [process.execPath, tool, 'check-history', ...Array<string>(500).fill(name)];
  const script = '"$@" | { read -r first; sleep 2; wc -l; }';
  assert.equal(Number(spawnSync('sh', ['-c', script, 'sh', ...command], options).stdout), 499);
});
