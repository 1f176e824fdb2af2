/** What `reuse` and `strict` see of a project, in the oldest and newest runners. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, suite, test, type TestContext } from 'node:test';
import example from '../../../examples/databases/package.json' with { type: 'json' };
import { tarballOf } from '../../../release/servers/packed.ts';
import { until } from '../../support/until.ts';
import { Project } from '../npm/project.ts';
import { count, shellIn } from './shell.ts';

type Files = Record<string, string>;

/** Its servers store a value, and log that they have. Their function has the same text for all values. */
const SERVERS = `(value) => ({ redis: { reuse: true, watch: 'package.json', migrate: ({ url }) =>
  void execSync('redis-cli -u ' + url + ' SET value ' + value + ' && echo ' + value + ' >> migrated') } })`;
const ESM = `import { execSync } from 'node:child_process'; const servers = ${SERVERS};`;
const CJS = `const { execSync } = require('node:child_process'); const servers = ${SERVERS};`;

/** A test that logs its label and the stored value. */
const reads = (label: string, head = ''): string => `${head}
  test('reads', async () => require('node:fs').appendFileSync('seen',
    '${label}=' + (await require('backtab/test').server().command('GET', 'value')) + '\\n'));`;

const TESTS = { 'a.test.js': reads('a'), 'b.test.js': reads('b') };

function prepare(t: TestContext, { directory }: Project, files: Files) {
  const { cwd, run, start, nothingIsLeft } = shellIn(t, directory, { ...TESTS, ...files });
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const lines = (name: string): string => read(name).trim().split('\n').sort().join(' ');
  return {
    ...{ run, start, nothingIsLeft },
    edit: (name: string, old: string, text: string): void =>
      writeFileSync(join(cwd, name), read(name).replace(old, text)),
    /** Checks the values that the tests have seen, and those that were migrated for them. */
    expect: async (command: string, seen: string, migrated: string): Promise<string> => {
      const printed = await run(`: > seen; : > migrated; ${command}`);
      assert.deepEqual([lines('seen'), lines('migrated')], [seen, migrated], printed);
      return printed;
    },
  };
}

function withPackages(title: string, packages: string[], define: (project: Project) => void): void {
  suite(title, { timeout: 900_000 }, () => {
    const project = new Project();
    before(async () => {
      await project.install(await tarballOf('backtab'), await tarballOf('redis'), ...packages);
    });
    after(() => project.remove());
    define(project);
  });
}

/** Its function stores a constant, and the export of a module that no bundler sees. Its command stores a variable. */
const WATCHED = `import { execSync } from 'node:child_process'; import { pathToFileURL } from 'node:url';
  const [constant, SET] = ['c1', 'redis-cli -u $REDIS_URL SET value '];
  process.env.SEED = 's1';
  const ofModule = async () => void execSync(SET + constant + (await import(pathToFileURL('value.mjs').href)).default);
  const ofVariable = SET + '$SEED';
  const servers = { redis: { reuse: true, watch: 'package.json', migrate: ofModule } };`;

/** @param configuration - The name of a file, and the end of its text, which follows {@link WATCHED}. */
function checkWatchMode(
  project: Project,
  [name, end]: readonly [string, string],
  command: string,
  { head = '', idle = '' },
): void {
  test('in watch mode, an edit of the configuration or of an import migrates again', async (t) => {
    const { start, edit, nothingIsLeft } = prepare(t, project, {
      [name]: WATCHED + end,
      'value.mjs': `export default 'm1';`,
      'a.test.js': `${head} test('reads', async () =>
        console.log('saw', await require('backtab/test').server().command('GET', 'value')));`,
    });
    const watching = start(`${command} a.test.js`);
    let hasEnded = false;
    void watching.closed.then(() => (hasEnded = true));
    const sees = async (value: string): Promise<void> => {
      const pattern = new RegExp(`saw (\\w+)[^]*${idle}`);
      await until(() => t.signal.aborted || hasEnded || pattern.test(watching.printed));
      assert.equal(pattern.exec(watching.printed)?.[1], value, watching.printed);
      watching.printed = '';
    };
    await sees('c1m1');
    edit('value.mjs', 'm1', 'm2');
    edit('a.test.js', 'reads', 'reads again');
    await sees('c1m2');
    edit(name, 'c1', 'c2');
    await sees('c2m2');
    edit(name, 'migrate: ofModule', 'migrate: ofVariable');
    await sees('s1');
    edit(name, 's1', 's2');
    await sees('s2');
    watching.kill();
    await nothingIsLeft();
  });
}

const STRICT = `{ redis: { strict: true, variables: JSON.parse(process.env.VARIABLES ?? '{}') } }`;

/** @param configuration - It has {@link STRICT}, and the set-up file `setup.js`. */
function checkStrict(project: Project, configuration: Files, command: string): void {
  test('strict stops before the test files if a set-up file loads another server, and honours variables', async (t) => {
    const text = `console.log('LOA' + 'DED'); test('a', () => {});`;
    const { run } = prepare(t, project, {
      ...configuration,
      'setup.js': `process.env.JOBS ??= 'redis://own.invalid:1';`,
      ...{ 'a.test.js': text, 'b.test.js': text },
    });
    const printed = await run(command, 1);
    assert.match(printed, /another server through JOBS; replace that with variables: \{ JOBS/);
    assert.doesNotMatch(printed, /LOADED/);
    for (const value of ['"{url}"', 'false'])
      assert.match(await run(`VARIABLES='{"JOBS":${value}}' ${command}`), /LOADED/);
  });
}

/** Takes the same as {@link checkStrict}. */
function checkStrictHooks(project: Project, configuration: Files, command: string): void {
  test("strict judges a set-up file's beforeAll, and nothing that a test file sets or leaves", async (t) => {
    const text = (name: string): string => `process.env.${name}_TOP = 'redis://own.invalid:1';
      beforeAll(() => void (process.env.${name}_HOOK = 'redis://own.invalid:1'));
      test('a', () => console.log('R' + 'AN'));`;
    const { run } = prepare(t, project, {
      ...configuration,
      'setup.js': `beforeAll(async () => { await 0; process.env.JOBS = process.env.LATE ? 'redis://own.invalid:1' : ''; });`,
      ...{ 'a.test.js': text('A'), 'b.test.js': text('B') },
    });
    assert.match(await run(command), /RAN/);
    const printed = await run(`LATE=1 ${command}`, 1);
    assert.match(printed, /another server through JOBS; replace/);
    assert.doesNotMatch(printed, /RAN/);
  });
}

for (const version of ['3.1.0', example.devDependencies.vitest]) {
  withPackages(`vitest@${version}`, [`vitest@${version}`], (project) => {
    const VITEST = 'vitest run --globals --maxWorkers=2';
    const HEAD = `import { forVitest } from 'backtab/test'; ${ESM}`;
    const projects = (list: string, head: string): Files =>
      version < '4'
        ? { 'vitest.workspace.mjs': `${head} export default ${list};` }
        : { 'vitest.config.mjs': `${head} export default { test: { projects: ${list} } };` };
    const only = (file: string): string => `test: { globals: true, include: ['${file}.test.js'] }`;

    test('unnamed projects of one helper get their own data, until the helper changes', async (t) => {
      const { expect, edit } = prepare(t, project, {
        'helper.mjs': `${HEAD} export const plugins = (value) => [forVitest(servers(value + 1))];`,
        ...projects(
          `[{ plugins: plugins('x'), ${only('a')} }, { plugins: plugins('y'), ${only('b')} }]`,
          `import { plugins } from './helper.mjs';`,
        ),
      });
      await expect(VITEST, 'a=x1 b=y1', 'x1 y1');
      await expect(VITEST, 'a=x1 b=y1', '');
      await expect(`${VITEST} b.test`, 'b=y1', '');
      edit('helper.mjs', 'value + 1', 'value + 2');
      await expect(VITEST, 'a=x2 b=y2', 'x2 y2');
    });

    test('the configuration, its imports, --config and --mode each count', async (t) => {
      const text = `import value from './value.ts'; ${HEAD}
        export default ({ mode }) => ({ plugins: [forVitest(servers(value + 'x' + mode))] });`;
      const { expect, edit } = prepare(t, project, {
        'value.ts': `export default 'v' as string;`,
        'vitest.config.mts': text,
        'other.mts': text.replace(`'x'`, `'z'`),
      });
      await expect(VITEST, 'a=vxtest b=vxtest', 'vxtest');
      await expect(VITEST, 'a=vxtest b=vxtest', '');
      await expect(`${VITEST} --config other.mts a.test`, 'a=vztest', 'vztest');
      await expect(`${VITEST} --mode ci a.test`, 'a=vxci', 'vxci');
      edit('vitest.config.mts', `'x'`, `'y'`);
      await expect(`${VITEST} a.test`, 'a=vytest', 'vytest');
      edit('value.ts', `'v'`, `'w'`);
      await expect(`${VITEST} a.test`, 'a=wytest', 'wytest');
    });

    test('projects that extend one file get their own data from a command, and one may be idle', async (t) => {
      const list = `['a', 'b'].map((name) => ({ extends: './base.mjs',
        test: { name, globals: true, include: [name + '.test.js'], env: { VALUE: name + 1 } } }))`;
      const files = projects(list, '');
      const { expect, edit, run } = prepare(t, project, {
        ...files,
        'migrate.sh': 'redis-cli -u $REDIS_URL SET value $VALUE && echo $VALUE >> migrated',
        'base.mjs': `import { forVitest } from 'backtab/test';
          export default { plugins: [forVitest({ redis: { reuse: true, watch: 'package.json', migrate: 'sh migrate.sh' } })] };`,
      });
      await expect(VITEST, 'a=a1 b=b1', 'a1 b1');
      edit('b.test.js', reads('b'), `test('idle', () => {});`);
      assert.doesNotMatch(await expect(VITEST, 'a=a1', ''), /nothing connected/);
      assert.equal(count(await run(`${VITEST} b.test`), /nothing connected/), 1);
      edit(String(Object.keys(files)[0]), 'name + 1', 'name + 2');
      await expect(`${VITEST} --project=a`, 'a=a2', 'a2');
      edit('base.mjs', 'export', ' export');
      await expect(`${VITEST} --project=a`, 'a=a2', 'a2');
    });

    const strict = `import { forVitest } from 'backtab/test';
      export default { plugins: [forVitest(${STRICT})], test: { setupFiles: './setup.js' } };`;
    for (const check of [checkStrict, checkStrictHooks])
      check(
        project,
        { 'vitest.config.mjs': strict },
        `${VITEST} --no-isolate --no-file-parallelism`,
      );

    test("projects with their own configuration files get their own data, also with a root's parallel set-up", async (t) => {
      const own = (file: string): string => `${HEAD}
        const { redis } = servers('${file}1');
        export default { plugins: [forVitest({ redis: { ...redis, strict: true } })],
          test: { name: '${file}', globals: true, include: ['${file}.test.js'], setupFiles: './setup.js' } };`;
      const list = `['vitest.config.a.mjs', 'vitest.config.b.mjs']`;
      const member = version < '4' ? 'workspace' : 'projects';
      const { expect, edit } = prepare(t, project, {
        'vitest.config.mjs': `export default { test: { sequence: { setupFiles: 'parallel' }, ${member}: ${list} } };`,
        ...{ 'vitest.config.a.mjs': own('a'), 'vitest.config.b.mjs': own('b') },
        'setup.js': `require('backtab/test').server();`,
      });
      await expect(VITEST, 'a=a1 b=b1', 'a1 b1');
      edit('vitest.config.b.mjs', `'b1'`, `'b2'`);
      await expect(VITEST, 'a=a1 b=b2', 'b2');
    });

    checkWatchMode(
      project,
      [
        'vitest.config.mjs',
        `import { forVitest } from 'backtab/test'; export default { plugins: [forVitest(servers)] };`,
      ],
      'vitest watch --globals',
      { idle: 'for file changes' },
    );
  });
}

for (const version of ['29.0.0', example.devDependencies.jest]) {
  withPackages(`jest@${version}`, [`jest@${version}`], (project) => {
    const HEAD = `const { forJest } = require('backtab/test');`;

    test('unnamed projects of one helper get their own data, until a file or an import changes', async (t) => {
      const { expect, edit } = prepare(t, project, {
        'value.cjs': 'module.exports = 1;',
        'helper.cjs': `${HEAD} ${CJS} module.exports = (value, file) =>
          forJest(servers(value + require('./value.cjs')), { testMatch: ['**/' + file + '.test.js'] });`,
        'jest.config.cjs': `const project = require('./helper.cjs');
          module.exports = { projects: [project('x', 'a'), project('y', 'b')] };`,
      });
      await expect('jest -w2', 'a=x1 b=y1', 'x1 y1');
      await expect('jest -i', 'a=x1 b=y1', '');
      edit('jest.config.cjs', `'x'`, `'z'`);
      await expect('jest a.test', 'a=z1', 'z1');
      edit('helper.cjs', 'value + require', `value + 'h' + require`);
      await expect('jest a.test', 'a=zh1', 'zh1');
      edit('value.cjs', '1', '2');
      await expect('jest a.test', 'a=zh2', 'zh2');
    });

    test('a preset and the configuration that names it each count', async (t) => {
      const { expect, edit } = prepare(t, project, {
        'jest-preset.js': `${HEAD} ${CJS} module.exports = forJest(servers('x'));`,
        'jest.config.json': '{ "preset": "./jest-preset.js" }',
        'other.json': '{ "preset": "./jest-preset.js" }',
      });
      await expect('jest -w2', 'a=x b=x', 'x');
      await expect('jest -w2', 'a=x b=x', '');
      await expect('jest -c other.json a.test', 'a=x', 'x');
      edit('jest.config.json', '{', '{ ');
      await expect('jest a.test', 'a=x', 'x');
      edit('jest-preset.js', `'x'`, `'y'`);
      await expect('jest a.test', 'a=y', 'y');
    });

    // Jest puts a configuration's set-up files after those of its preset.
    const strict = {
      'jest-preset.js': `${HEAD} module.exports = forJest(${STRICT});`,
      'jest.config.json': '{ "preset": "./jest-preset.js", "setupFilesAfterEnv": ["./setup.js"] }',
    };
    checkStrict(project, strict, 'jest');
    checkStrictHooks(project, strict, 'jest -i');
    suite('setupFiles', () => {
      const text = `${HEAD} module.exports = forJest(${STRICT}, { setupFiles: ['./setup.js'] });`;
      checkStrict(project, { 'jest.config.cjs': text }, 'jest -i');
    });
  });
}

withPackages('node:test', [], (project) => {
  checkWatchMode(
    project,
    ['servers.mjs', `import { forNodeTest } from 'backtab/test'; forNodeTest(servers);`],
    'node --test --watch --test-reporter=spec --import ./servers.mjs',
    { head: `const { test } = require('node:test');`, idle: 'duration_ms' },
  );

  test("a helper, its caller, an import and a variable each count, also for two servers' functions", async (t) => {
    const head = `const { test } = require('node:test');`;
    const { expect, edit } = prepare(t, project, {
      ...{ 'a.test.js': reads('a', head), 'b.test.js': reads('b', head) },
      'value.mjs': 'export default 1;',
      'helper.mjs': `import { forNodeTest } from 'backtab/test'; import number from './value.mjs'; ${ESM}
        export const setUp = (first, second) => forNodeTest({ ...servers(first + number + (process.env.SUFFIX ?? '')),
          '@backtab/redis': servers(second).redis });`,
      'servers.mjs': `import { setUp } from './helper.mjs'; setUp('x', 'y');`,
    });
    const command = 'node --test --test-concurrency=2 --import ./servers.mjs';
    await expect(command, 'a=x1 b=x1', 'x1 y');
    await expect(command, 'a=x1 b=x1', '');
    await expect(`SUFFIX=s ${command} a.test.js`, 'a=x1s', 'x1s y');
    edit('servers.mjs', `'x', 'y'`, `'y', 'x'`);
    await expect(`${command} a.test.js`, 'a=y1', 'x y1');
    edit('helper.mjs', 'first + number', `first + 'h' + number`);
    await expect(`${command} a.test.js`, 'a=yh1', 'x yh1');
    edit('value.mjs', '1', '2');
    await expect(`${command} a.test.js`, 'a=yh2', 'x yh2');
  });
});
