/** The guard, the warnings and `migrate` as a function, in the oldest and newest runners, and in older ones. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, afterEach, before, suite, test, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { assumption } from '../../support/assumption.ts';
import example from '../../../examples/databases/package.json' with { type: 'json' };
import type * as Postgres from '../../../ports/postgres/server.ts';
import { runOk } from '../../support/sdk.ts';
import { Project } from '../npm/project.ts';
import { copyTarballs, write } from './project.ts';
import { count, shellIn } from './shell.ts';

const newest = { ...example.dependencies, ...example.devDependencies };
const SCHEMA = 'CREATE TABLE users (id int)';
const SERVERS = `{ 'postgres-18': { init: '${SCHEMA}' } }`;
const REFUSED = /error: backtab: this test has no test server; use .* BACKTAB_TEST_GUARD: 'off'/;

const project = new Project();
/** It stands for the user's own database, which the shell's variables name. */
let own: Postgres.PostgresServer;

before(async () => {
  await project.install(
    ...Object.values(await copyTarballs(project)),
    `pg@${newest.pg}`,
    `ioredis@${newest.ioredis}`,
    'redis@6.4.0',
    'jsdom@26.1.0',
    'mysql2@3.27.0',
  );
  const entry = join(project.directory, 'node_modules/@backtab/postgres-18/node.js');
  const { start } = (await import(pathToFileURL(entry).href)) as typeof Postgres;
  own = await start({ init: `${SCHEMA}; INSERT INTO users VALUES (7)` });
});
after(async () => {
  await own.stop();
  project.remove();
});
afterEach(async () => {
  const sql = 'TABLE users; DELETE FROM users; INSERT INTO users VALUES (7)';
  assert.equal(await own.psql(['-qAtc', sql]), '7\n', "the user's own database has changed");
});

type Files = Record<string, string>;
type Run = (t: TestContext, files: Files, command: string, status?: number) => Promise<string>;

const common: Files = {
  'db.cjs': `const pg = require('pg');
    const connectionString = process.env.DATABASE_URL;
    exports.pool = new pg.Pool({ connectionString, allowExitOnIdle: true });
    exports.expectOwn = async () => {
      const client = await new pg.Client(process.env.DATABASE_URL).connect();
      const { rows } = await client.query('TABLE users').finally(() => client.end());
      if (rows[0].id !== 7) throw new Error('this is not the own database');
    };`,
  'early.cjs': `exports.pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL });`,
  'global.cjs': `module.exports = () => {
      if (new URL(process.env.DATABASE_URL).port !== process.env.OWN_HINT) throw new Error('globalSetup has other variables');
    };`,
  'container.cjs': `module.exports = () => void (process.env.DATABASE_URL += '?application_name=container');`,
  'globals.mjs': `import { test, describe, before, after, beforeEach, afterEach } from 'node:test';
    Object.assign(globalThis, { test, describe, beforeAll: before, afterAll: after, beforeEach, afterEach });`,
};

const testFile = (body: string): string =>
  `const { pool, expectOwn } = require('./db.cjs');\n${body}`;
const deletes = {
  'deletes.test.js': testFile(`afterEach(() => pool.query('DELETE FROM users'));
    test('deletes', () => pool.query('DELETE FROM users'));`),
  'plain.test.js': `test('needs no database', () => {});`,
};
/** It has the address from elsewhere, as after a loader's `override`. */
const strays = {
  'strays.test.js': `test('is refused', () =>
    expect(new (require('pg').Client)({ port: process.env.OWN_HINT }).connect()).rejects.toThrow('your own server'));`,
};
const keeps = { 'keeps.test.js': testFile(`test('keeps', expectOwn);`) };

function withRunner(name: string, define: (run: Run) => void): void {
  const cwd = join(project.directory, name.replace('@', '-'));
  suite(name, { timeout: 900_000 }, () => {
    before(async () => {
      write(cwd, 'package.json', '{}');
      // Each runner has its own copy of backtab, whose set-up files import the runner.
      const packed = Object.values(await copyTarballs(project));
      await runOk(
        'npm',
        ['install', '--no-audit', '--ignore-scripts', '--force', name, ...packed],
        { cwd },
      );
    });
    define((t, files, command, status) =>
      shellIn(t, cwd, { ...common, ...files }, { ...own.env, OWN_HINT: String(own.port) }).run(
        command,
        status,
      ));
  });
}

/** The tests that all supported runners share. */
function supported(
  run: Run,
  configure: (servers: string, head?: string) => Files,
  command: string,
  concurrent: string,
): void {
  test('a function migrates, also through a client that the configuration imports', async (t) => {
    const servers = `{ 'postgres-18': { async migrate({ url }) {
      if (url !== process.env.DATABASE_URL) throw new Error('two servers');
      await db.pool.query(sql);
    } } }`;
    const head = `import { createRequire } from 'node:module'; const db = createRequire(import.meta.url)('./early.cjs');
      const sql = 'DROP TABLE IF EXISTS users; ${SCHEMA}';`;
    assert.doesNotMatch(
      await run(t, { ...configure(servers, head), ...deletes }, command),
      /backtab:/,
    );
  });

  test("migrate that reaches no server fails because of the shell's variables", async (t) => {
    const files = { ...configure(`{ redis: { migrate: 'true' } }`), ...deletes };
    const printed = await run(
      t,
      files,
      `REDIS_URL=redis://own.invalid ${command} plain.test.js`,
      1,
    );
    assert.match(printed, /may have changed the server of REDIS_URL;/);
    assert.match(
      await run(t, files, `${command} plain.test.js`),
      /migrate ended without connecting/,
    );
  });

  test('a run without a connection says so once, and strict stops one with a stray variable', async (t) => {
    const files = { ...configure(`{ redis: { strict: true } }`), ...deletes };
    const printed = await run(t, files, `${command} plain.test.js`);
    assert.equal(count(printed, /nothing connected to the test server of redis/), 1, printed);
    assert.match(
      await run(t, files, `JOBS=redis://own.invalid ${command} plain.test.js`, 1),
      /variables: \{ JOBS: '\{url\}' \}/,
    );
  });

  const insert = `() => pool.query('INSERT INTO users VALUES (1)')`;
  test('writes of tests and of their hooks, reads and seeds get no warning', async (t) => {
    const text = testFile(`beforeEach(${insert}); afterEach(${insert});
      beforeAll(() => pool.query('TABLE users'));
      for (const name of ['a', 'b']) describe(name, () => {
        beforeAll(() => pool.query('BEGIN; DELETE FROM users; ROLLBACK; TABLE users'));
        test('writes', ${insert});
        test('listens', () => pool.query('LISTEN news'));
      });
      describe('seeded', () => {
        beforeAll(() => require('backtab/test').server().seed(${insert}));
        test('writes', ${insert});
        afterAll(${insert});
      });`);
    assert.doesNotMatch(
      await run(t, { ...configure(SERVERS), 'a.test.js': text }, command),
      /backtab:/,
    );
  });

  test('what a later beforeAll writes gets one warning', async (t) => {
    const text = testFile(`describe('a', () => void test('first', ${insert}));
      for (const name of ['b', 'c']) describe(name, () => { beforeAll(${insert}); test('later', () => {}); });`);
    const printed = await run(
      t,
      { ...configure(SERVERS), 'a.test.js': text, 'b.test.js': text },
      command,
    );
    assert.equal(count(printed, /backtab: .*later" discarded .*seed.*fresh/), 1, printed);
  });

  test('tests that overlap get one warning', async (t) => {
    const text = testFile(`const write = ${insert}; ${concurrent}`);
    const printed = await run(t, { ...configure(SERVERS), 'a.test.js': text }, command);
    assert.equal(count(printed, /backtab: .*overlap.*fresh/), 1, printed);
  });
}

function checkFakeTimers(run: Run, runner: 'vi' | 'jest', command: string): void {
  const claim = 'a fake timer has the original in clock._NAME';
  test(assumption(claim, 'shim/src/host/unfaked.ts'), async (t) => {
    const text = `test('has the originals', () => {
      const real = { setTimeout, clearTimeout, setImmediate, queueMicrotask, performance, Date };
      ${runner}.useFakeTimers({ toFake: Object.keys(real) });
      const lost = Object.keys(real).filter((name) => globalThis[name].clock?.['_' + name] !== real[name]);
      ${runner}.useRealTimers();
      expect(lost).toEqual([]);
    });`;
    await run(t, { 'a.test.js': text }, command);
  });
}

const CONCURRENT = `for (const name of ['a', 'b', 'c']) test.concurrent(name, write);`;

const vitestFile = (config: string, servers = SERVERS, head = ''): string =>
  `import { forVitest } from 'backtab/test'; ${head}
  const plugins = [forVitest(${servers})];
  const only = (name, more) => ({ test: { name, globals: true, include: [name + '.*'], ...more } });
  export default ${config};`;
const vitestConfig = (servers: string, head?: string): Files => ({
  'vitest.config.mts': vitestFile(
    `{ plugins, test: { globals: true, globalSetup: './global.cjs' } }`,
    servers,
    head,
  ),
});

for (const version of ['2.1.9', '3.0.9', '3.1.0', '4.1.12', newest.vitest]) {
  withRunner(`vitest@${version}`, (run) => {
    const projects = (root: string, list: string): Files =>
      version < '4'
        ? {
            'vitest.config.mjs': vitestFile(`{ ${root} }`),
            'vitest.workspace.mjs': vitestFile(list),
          }
        : { 'vitest.config.mjs': vitestFile(`{ ${root} test: { projects: ${list} } }`) };

    if (version < '3.1') {
      test('it is too old: a test that connects is refused, and the others pass', async (t) => {
        const printed = await run(t, { ...vitestConfig(SERVERS), ...deletes }, 'vitest run', 1);
        assert.match(printed, REFUSED);
        assert.match(printed, /Tests +1 failed \| 1 passed/);
      });
    }
    if (version < '3') {
      test('the drivers of Redis and MySQL report the refusal too', async (t) => {
        const text = `const { REDIS_URL: url, DATABASE_URL } = process.env;
          for (const connect of [
            () => new (require('ioredis'))(url).get('a'),
            async () => (await require('redis').createClient({ url }).on('error', () => {}).connect()).get('a'),
            () => require('mysql2/promise').createConnection(DATABASE_URL),
          ]) test('is refused', () => expect(connect()).rejects.toThrow('has no test server'), 60_000);`;
        await run(
          t,
          { ...vitestConfig(`{ redis: {}, 'mariadb-11': {} }`), 'a.test.js': text },
          'vitest run',
        );
      });
      return;
    }

    test("a project that does not inherit the root's plugin is refused, unless it opts out", async (t) => {
      const list = `[only('deletes', { pool: 'threads', env: { DATABASE_URL: process.env.DATABASE_URL } }), only('plain'), only('strays'),
        only('keeps', { env: { BACKTAB_TEST_GUARD: 'off' } })]${version < '5' ? '' : '.map((each) => ({ ...each, extends: false }))'}`;
      const printed = await run(
        t,
        { ...projects('plugins,', list), ...strays, ...deletes, ...keeps },
        'vitest run',
        1,
      );
      assert.match(printed, REFUSED);
      assert.match(printed, /Tests +1 failed \| 3 passed/);
    });
    if (version < '3.1') return;

    test('so is the neighbor of a project with servers, unless it starts its own', async (t) => {
      const beside = (other: string) => ({
        ...projects('', `[{ plugins, ...only('plain') }, ${other}]`),
        ...deletes,
        ...keeps,
      });
      assert.match(await run(t, beside(`only('deletes')`), 'vitest run', 1), REFUSED);
      await run(t, beside(`only('keeps', { globalSetup: './container.cjs' })`), 'vitest run');
    });

    test('a neighbor gets no variable if nothing names such a server', async (t) => {
      const list = `[{ plugins: [forVitest({ redis: {} })], ...only('plain') }, only('bare')]`;
      const bare = `test('has none', () => expect(process.env.REDIS_URL).toBeUndefined());`;
      await run(t, { ...projects('', list), ...deletes, 'bare.test.js': bare }, 'vitest run');
    });

    test('a file with jsdom can start the servers', async (t) => {
      await run(t, { ...vitestConfig(SERVERS), ...deletes }, 'vitest run --environment=jsdom');
    });

    const claim = "Vitest runs the hook that resets the servers, with that hook's own timeout";
    test(assumption(claim, 'shim/src/test-runners/vitest-setup.ts'), async (t) => {
      const text = testFile(
        `for (const name of ['a', 'b']) test(name, () => pool.query('CREATE TABLE once ()'));`,
      );
      await run(t, { ...vitestConfig(SERVERS), 'a.test.js': text }, 'vitest run --hookTimeout=1');
    });

    checkFakeTimers(run, 'vi', 'vitest run --globals');
    supported(run, vitestConfig, 'vitest run', CONCURRENT);
  });
}

const jestFile = (config: string, head = ''): Files => ({
  'jest.config.mjs': `import { forJest } from 'backtab/test'; ${head}
    const only = (name, more) => ({ displayName: name, testMatch: ['**/' + name + '.test.js'], ...more });
    export default async () => (${config});`,
});
const jestConfig = (servers: string, head?: string): Files =>
  jestFile(`forJest(${servers}, { globalSetup: './global.cjs' })`, head);

withRunner('jest@27.5.1', (run) => {
  test('it is too old, and no test runs', async (t) => {
    assert.match(
      await run(t, { ...jestConfig(SERVERS), ...deletes }, 'jest', 1),
      /Jest 29 or newer/,
    );
  });
});

for (const version of ['29.0.0', newest.jest]) {
  withRunner(`jest@${version}`, (run) => {
    test('set-up files on the command line or in a later member do not replace ours', async (t) => {
      const commands =
        'jest -i --setupFiles ./db.cjs && jest -w2 --no-cache --setupFilesAfterEnv ./db.cjs';
      await run(t, { ...jestConfig(SERVERS), ...deletes }, commands);
      await run(
        t,
        { ...jestFile(`{ ...forJest(${SERVERS}), setupFiles: [] }`), ...deletes },
        'jest',
      );
      assert.match(
        await run(t, { ...jestConfig(SERVERS), ...deletes }, `jest --globals '{}'`, 1),
        /globals have replaced/,
      );
    });

    const guarded =
      "jest-config is loaded under its known path, and tests pass jest-runner's runTests";
    test(assumption(guarded, 'shim/src/test-runners/guard/jest-guard.ts'), async (t) => {
      const warning = /backtab: this Jest or its runner is not guarded/;
      assert.doesNotMatch(await run(t, { ...jestConfig(SERVERS), ...deletes }, 'jest'), warning);
      const moved = `import { createRequire } from 'node:module'; const { cache } = createRequire(import.meta.url);
        for (const path in cache) if (path.includes('jest-config')) delete cache[path];`;
      assert.match(await run(t, { ...jestConfig(SERVERS, moved), ...deletes }, 'jest'), warning);
    });

    test('a project without servers is refused, unless it opts out', async (t) => {
      const config =
        jestFile(`{ projects: [forJest(${SERVERS}, only('plain')), only('deletes'), only('strays'),
        only('keeps', { globals: { BACKTAB_TEST_GUARD: 'off' } })] }`);
      const printed = await run(t, { ...config, ...strays, ...deletes, ...keeps }, 'jest -i', 1);
      assert.match(printed, REFUSED);
      assert.match(printed, /Tests: +1 failed, 3 passed/);
    });

    test('a spy on the file system does not make a reset look like a fault', async (t) => {
      const text = testFile(`const spy = jest.spyOn(require('fs'), 'statSync');
        beforeAll(() => void spy.mockReturnValue({ size: 2 })); afterAll(() => spy.mockRestore());
        for (const name of ['a', 'b']) test(name, () => pool.query('SELECT'));`);
      await run(t, { ...jestConfig(SERVERS), 'a.test.js': text }, 'jest');
    });

    const claim = "JEST_STATE_SYMBOL has a file's tests and hooks";
    test(assumption(claim, 'shim/src/test-runners/jest-hooks.ts'), async (t) => {
      const text = `const key = Object.getOwnPropertySymbols(globalThis).find((each) => each.description === 'JEST_STATE_SYMBOL');
        const fn = () => {};
        afterEach(fn);
        test.concurrent('a', async () => {});
        test('b', () => {
          const { children, hooks } = globalThis[key].rootDescribeBlock;
          expect(children[0]).toMatchObject({ name: 'a', concurrent: true });
          expect(hooks.map((hook) => hook.fn)).toContain(fn);
        });`;
      await run(t, { 'a.test.js': text }, 'jest');
    });

    checkFakeTimers(run, 'jest', 'jest');
    supported(run, jestConfig, 'jest', CONCURRENT);
  });
}

const nodeConfig = (servers: string, head = ''): Files => ({
  'servers.mjs': `import { forNodeTest } from 'backtab/test'; ${head} forNodeTest(${servers});`,
});
const NODE = `node-linux-${process.arch}`;
const NODE_TEST = `../node_modules/${NODE}/bin/node --test --import ./globals.mjs --import ./servers.mjs`;

withRunner(`${NODE}@22.12.0`, (run) => {
  test('it is too old, and no test runs', async (t) => {
    assert.match(await run(t, { ...nodeConfig(SERVERS), ...deletes }, NODE_TEST, 1), /Node\.js 24/);
  });
});

for (const version of ['24.0.0', process.versions.node]) {
  withRunner(`${NODE}@${version}`, (run) => {
    const concurrent = `describe('all', { concurrency: true }, () => { test('a', write); test('b', write); });`;
    test('a client that has read the variables before the call is refused', async (t) => {
      for (const head of ['', `await db.pool.connect();`]) {
        const files = { ...nodeConfig(SERVERS, `import db from './db.cjs'; ${head}`), ...deletes };
        assert.match(
          await run(t, files, `${NODE_TEST} deletes.test.js`, 1),
          /leads to your own server/,
        );
      }
    });

    supported(run, nodeConfig, NODE_TEST, concurrent);
  });
}
