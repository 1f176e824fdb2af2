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

test('strict stops node:test before a hook or a connection can use what a set-up module has loaded', async (t) => {
  const late = `${TEST} --import ./setup.mjs`;
  const { run } = shellIn(t, project.directory, {
    'env/.env': 'QUEUE_HOST=127.0.0.1\nQUEUE_PORT=6379',
    'setup.mjs': `await 0; process.loadEnvFile('env/.env');`,
    'servers.mjs': servers(`strict: true, variables: JSON.parse(process.env.VARIABLES ?? '{}')`),
    'hook.test.mjs': `import { after, before, test } from 'node:test';
      for (const add of [before, test, after]) add(() => console.log('RAN'));`,
    'connect.test.mjs': `import { connect } from 'node:net';
      connect(new URL(process.env.REDIS_URL).port, '127.0.0.1').unref(); console.log('RAN');`,
  });
  const printed = await run(late, 1);
  assert.equal(
    count(printed, /backtab: redis: .* through QUEUE_HOST, QUEUE_PORT; replace/),
    2,
    printed,
  );
  assert.doesNotMatch(printed, /RAN/);
  for (const variables of [{ QUEUE_PORT: '{port}' }, { QUEUE_HOST: false, QUEUE_PORT: false }])
    assert.match(
      await run(`VARIABLES='${JSON.stringify(variables)}' ${late} hook.test.mjs`),
      /RAN/,
    );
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
