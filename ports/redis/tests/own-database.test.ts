/** What a run says about the user's own server, and where it keeps tests from it. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import { backtabCommand } from '../../../release/installed.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { count, shellIn } from '../../../tests/packages/databases/shell.ts';

const TEST = 'node --test --test-concurrency=1 --import ./servers.mjs';
const UNUSED = /nothing connected to the test server of redis/;

const project = new ServerProject();
before(() => project.install('redis'));
after(() => project[Symbol.dispose]());

const servers = (options = ''): string =>
  `import { forNodeTest } from 'backtab/test'; forNodeTest({ redis: { ${options} } });`;

const testOf = (body: string): string => `import assert from 'node:assert/strict';
  import { once } from 'node:events'; import { test } from 'node:test'; import { server } from 'backtab/test';
  import { SHARE_ENV, Worker } from 'node:worker_threads';
  test('a', async () => { ${body} });`;

test('strict stops before migrate, with the words that correct it, and an idle command is reported', async (t) => {
  const { run } = shellIn(t, project.directory, {
    '.env': 'QUEUE_HOST=own.invalid\nQUEUE_PORT=6379',
  });
  const tool = `node ${backtabCommand} with redis strict=true`;
  const printed = await run(`${tool} migrate='exit 3' -- true`, 125);
  const [, fix] =
    /QUEUE_HOST in \.env, QUEUE_PORT in \.env; replace that with (.*), or keep/.exec(printed) ?? [];
  assert.equal(
    await run(`${tool} ${fix} -- sh -c 'redis-cli -h $QUEUE_HOST -p $QUEUE_PORT PING'`),
    'PONG\n',
  );
  assert.match(await run(`${tool} ${fix} -- true`), UNUSED);
});

test('strict stops node:test before it loads a test file, if a set-up module has loaded another server', async (t) => {
  const late = `${TEST} --import ./setup.mjs`;
  const { run } = shellIn(t, project.directory, {
    'env/.env': 'QUEUE_HOST=127.0.0.1\nQUEUE_PORT=6379',
    'setup.mjs': `import './other.cjs'; await 0; process.loadEnvFile('env/.env');`,
    'other.cjs': '',
    'servers.mjs': servers(`strict: true, variables: JSON.parse(process.env.VARIABLES ?? '{}')`),
    'setup.cjs': `require('./servers.mjs'); process.loadEnvFile('env/.env');`,
    'hook.test.mjs': `import { after, before, test } from 'node:test';
      for (const add of [before, test, after]) add(() => console.log('RAN'));`,
    'script.test.cjs': `console.log('RAN');`,
  });
  for (const [command, files] of [
    [late, 2],
    [`${late} --test-isolation=none`, 1],
    ['node --require ./setup.cjs script.test.cjs', 1],
  ] as const) {
    const printed = await run(command, 1);
    const message = /backtab: redis: .* through QUEUE_HOST, QUEUE_PORT; replace/;
    assert.equal(count(printed, message), files, printed);
    assert.doesNotMatch(printed, /RAN/);
  }
  for (const variables of [{ QUEUE_PORT: '{port}' }, { QUEUE_HOST: false, QUEUE_PORT: false }])
    assert.match(
      await run(`VARIABLES='${JSON.stringify(variables)}' ${late} hook.test.mjs`),
      /RAN/,
    );
});

test('strict leaves the variables of a test file of node:test alone', async (t) => {
  const text = `import './servers.mjs'; import './other.cjs'; import { before, describe, test } from 'node:test';
    process.env.REDIS_URL = 'redis://own.invalid:1';
    describe('a parser', () => {
      before(() => void (process.env.JOBS = 'redis://own.invalid:2'));
      test('parses', () => import('./late.mjs'));
    });`;
  const { run } = shellIn(t, project.directory, {
    ...{ 'a.test.mjs': text, 'b.test.mjs': text, 'other.cjs': '', 'late.mjs': '' },
    'servers.mjs': servers('strict: true'),
  });
  for (const command of [TEST, `${TEST} --test-isolation=none`, 'node --test'])
    assert.match(await run(command), /pass 2/);
});

test('node:test reports unused servers only after its last file', async (t) => {
  const { run } = shellIn(t, project.directory, {
    'servers.mjs': servers(),
    'a.test.mjs': testOf(''),
    'b.test.mjs': testOf(''),
    'c.test.mjs': testOf(`await server().command('PING');`),
  });
  assert.doesNotMatch(await run(TEST), /backtab: /);
  const printed = await run(`${TEST} a.test.mjs b.test.mjs`);
  assert.equal(count(printed, UNUSED), 1, printed);
});

test("no worker thread reaches the user's server, with a relative preload too", async (t) => {
  const own = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => own.close());
  await once(own, 'listening');
  // cast: it listens on an IP address.
  const { port } = own.address() as AddressInfo;
  const { run } = shellIn(t, project.directory, {
    '.env': `REDIS_URL=redis://127.0.0.1:${port}`,
    'preload.cjs': '',
    'sub/empty': '',
    'servers.mjs': servers(`migrate: 'cd sub && node -e 0 && redis-cli -u $REDIS_URL PING'`),
    'worker.cjs': `require('node:net').connect(${port}, '127.0.0.1').resume();`,
    'a.test.mjs': `import './servers.mjs'; ${testOf(`for (const options of [{}, { env: SHARE_ENV }, { env: {}, execArgv: [] }])
      await assert.rejects(once(new Worker('./worker.cjs', options), 'exit'), /your own server.*variables.*GUARD/);`)}`,
  });
  await run(`NODE_OPTIONS='-r ./preload.cjs' node --max-old-space-size=999 --test a.test.mjs`);
});
