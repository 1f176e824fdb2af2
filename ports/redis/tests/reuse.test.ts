/** The option `reuse`. shim/src/test-runners/pool/reuse-key.test.ts has what its key covers. */
import assert from 'node:assert/strict';
import { readdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { backtabCommand } from '../../../release/installed.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { shellIn } from '../../../tests/packages/databases/shell.ts';

const MIGRATE = 'redis-cli -u $REDIS_URL INCRBY n $(cat n) >> migrations.log';
const REUSED = /backtab: redis: reused the data/;

const project = new ServerProject();
before(() => project.install('redis'));
after(() => project[Symbol.dispose]());

test('`with` reuses its data, unless a watched file has changed or the entry is damaged', async (t) => {
  const { cwd, run } = shellIn(t, project.directory, { n: '1' });
  const tool = `node ${backtabCommand} with redis reuse=true migrate='${MIGRATE}'`;
  const command = `${tool} watch=n -- sh -c 'redis-cli -u $REDIS_URL INCR n; wc -l < migrations.log'`;
  assert.match(
    await run(`${tool} -- true`, 125),
    /name the files that migrate reads in the option watch/,
  );
  assert.equal(await run(command), '2\n1\n');
  assert.match(await run(command), /reused the data.*\n2\n1\n$/);
  const cache = join(cwd, '.cache/backtab/test-databases');
  for (const name of readdirSync(cache)) truncateSync(join(cache, name), 100);
  assert.equal(await run(command), '2\n2\n');
  writeFileSync(join(cwd, 'n'), '5');
  assert.equal(await run(command), '6\n3\n');
});

test('concurrent runs of node:test leave an entry that the next one uses', async (t) => {
  const { run } = shellIn(t, project.directory, {
    n: '1',
    'a.test.mjs': `import assert from 'node:assert/strict'; import { test } from 'node:test';
      import { forNodeTest, server } from 'backtab/test';
      forNodeTest({ redis: { reuse: true, watch: 'n', migrate: '${MIGRATE}' } });
      for (const name of 'ab') test(name, async () => assert.equal(await server().command('INCR', 'n'), 2));`,
  });
  await run('node a.test.mjs & node a.test.mjs && wait $!');
  assert.match(await run('rm migrations.log; node a.test.mjs && ! test -e migrations.log'), REUSED);
});

test("`with` migrates again after a change to what the user's own server imports", async (t) => {
  const { cwd, run } = shellIn(t, project.directory, {
    'value.mjs': `export default '1';`,
    'own.mjs': `import * as redis from '@backtab/redis'; import value from './value.mjs';
      export const { validate } = redis;
      export async function start(options) {
        const server = await redis.start(options);
        if (!options.from) await server.command('SET', 'n', value);
        return server;
      }`,
  });
  const command = `node ${backtabCommand} with ./own.mjs reuse=true -- sh -c 'redis-cli -u $REDIS_URL GET n'`;
  assert.equal(await run(command), '1\n');
  assert.match(await run(command), /reused the data.*\n1\n$/);
  writeFileSync(join(cwd, 'value.mjs'), `export default '2';`);
  assert.equal(await run(command), '2\n');
});

test('test files that each call forNodeTest share one migration, until one of them changes', async (t) => {
  const text = `import { test } from 'node:test'; import { forNodeTest, server } from 'backtab/test';
    forNodeTest({ redis: { reuse: true, watch: 'n', migrate: '${MIGRATE}' } });
    test('a', () => server().command('PING'));`;
  const { run } = shellIn(t, project.directory, { n: '1', 'a.test.mjs': text, 'b.test.mjs': text });
  const command = 'node --test --test-concurrency=2 > output && wc -l < migrations.log';
  assert.equal(await run(command), '1\n');
  assert.equal(await run(command), '1\n');
  assert.equal(await run(`echo >> b.test.mjs; ${command}`), '2\n');
});

test('the data of a function that generates its import is kept once that text has stayed the same', async (t) => {
  const { run } = shellIn(t, project.directory, {
    n: '1',
    'servers.mjs': `import { execSync } from 'node:child_process'; import { forNodeTest } from 'backtab/test';
      forNodeTest({ redis: { reuse: true, watch: 'n', async migrate() {
        execSync('echo "export default 1" > client.mjs');
        await import('./client.mjs');
        execSync('${MIGRATE}');
      } } });`,
    'a.test.mjs': '',
  });
  const command = 'node --import ./servers.mjs a.test.mjs && wc -l < migrations.log';
  assert.match(await run(command), /not kept, because a module has changed[^]*^1$/m);
  assert.match(await run(command), /^2$/m);
  assert.match(await run(command), /reused the data[^]*^2$/m);
  assert.match(await run(`rm client.mjs; ${command}`), /^3$/m);
});

test('data is not kept if migrate also writes to a server without reuse', async (t) => {
  const { run } = shellIn(t, project.directory, {
    n: '1',
    'other.mjs': `export * from '@backtab/redis';`,
  });
  const migrate = `migrate='${MIGRATE}; redis-cli -u $OTHER_URL INCR n'`;
  const command = `node ${backtabCommand} with redis reuse=true watch=n ${migrate} ./other.mjs -- true`;
  assert.match(
    await run(command),
    /not kept, because migrate of redis also connects to \.\/other\.mjs/,
  );
});
