/** Python as the nodes of a cluster file. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { up } from 'backtab/stack';
import { until } from '../../../tests/support/until.ts';
import { project } from './testing.ts';
import { backtabCommand } from '../../../release/installed.ts';

const server = 'python-3.13';
mkdirSync(join(project.directory, 'app'));
writeFileSync(join(project.directory, 'app/index.html'), 'Hello');

function fileOf(cluster: object): string {
  const file = join(project.directory, `${crypto.randomUUID()}.json`);
  writeFileSync(file, JSON.stringify(cluster));
  return file;
}

const clusterOf = (...nodes: object[]): string => fileOf({ nodes });

const web = {
  ...{ name: 'web', server, args: ['80'] },
  options: { module: 'http.server', port: 80, app: { $dir: 'app' } },
};
const fetching = {
  ...{ name: 'job', server, args: ['${web.url}'] },
  options: {
    code: 'import sys, urllib.request as r; print(r.urlopen(sys.argv[1]).read().decode())',
  },
};
const backtab = (...args: string[]) => promisify(execFile)(backtabCommand, args);

test('a job runs when its server is ready, and a worker after it until the shutdown', async () => {
  const code =
    'import signal; signal.signal(15, lambda *_: exit(print("bye"))); print("up")\nwhile True: signal.pause()';
  const worker = { name: 'worker', server, after: ['job'], options: { code } };
  const stack = await up(clusterOf(web, fetching, worker));
  assert.deepEqual([stack.state('job'), stack.logs('job')], ['exited', 'Hello\n']);
  await until(() => stack.logs('worker') === 'up\n');
  await stack.stop();
  assert.deepEqual([stack.logs('worker'), await stack.exited], ['up\nbye\n', 0]);
});

test('a job that fails runs once, and a node without a port has no URL', async () => {
  const job = { name: 'job', server, options: { code: 'print("once"); exit(3)' } };
  const file = clusterOf(job, { ...web, after: ['job'] });
  await assert.rejects(backtab('up', '--runtime=node', file), { code: 3, stdout: 'job | once\n' });
  const idle = { name: 'web', server, options: { code: 'import signal; signal.pause()' } };
  await assert.rejects(up(clusterOf(idle, fetching)), /\$\{web\.url\}: web has no port/);
});

test('backtab sim runs a server and a workload, the same way each time', async () => {
  const file = clusterOf(web, { ...fetching, workload: true });
  const run = async () => (await backtab('sim', file, '--seed', '1')).stdout;
  const output = await run();
  assert.match(output, /^job +\| Hello$/m);
  assert.equal(await run(), output);
});

test("a job reaches the site by the file's hostname, also in the simulator", async () => {
  const job = { ...fetching, args: ['http://localhost/'], waitFor: ['web'], workload: true };
  const file = fileOf({ open: 'web:80', hostname: 'localhost', nodes: [web, job] });
  await using stack = await up(file);
  await until(() => stack.state('job') === 'exited');
  assert.equal(stack.logs('job'), 'Hello\n');
  assert.match((await backtab('sim', file, '--seed', '1')).stdout, /^job +\| Hello$/m);
});

test('backtab bundle says for which node preload will be refused, and why', async () => {
  const app = { 'logs.py': 'log = open("app.log", "a")' };
  const nodes = [
    { ...web, options: { ...web.options, app, preload: ['logs'] } },
    { ...web, name: 'other', options: { ...web.options, preload: ['json'] } },
  ];
  const { stderr } = await backtab('bundle', clusterOf(...nodes), join(project.directory, 'site'));
  assert.match(stderr, /web: "preload" will be refused, .* \/app\/logs\.py:1 .*app\.log/);
  assert.doesNotMatch(stderr, /other: /);
});
