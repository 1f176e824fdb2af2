/** `backtab with` on Windows. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import example from '../../../examples/databases/package.json' with { type: 'json' };
import { write } from '../databases/project.ts';
import { succeeds, TIMEOUT_MS } from './system.ts';
import { TOOL, Windows } from './wine.ts';

const files = {
  'package.json': JSON.stringify({ scripts: { test: 'node leases.mjs' } }),
  'show.mjs': `#!/usr/bin/env node
    console.log(JSON.stringify(process.argv.slice(2)));
    process.exitCode = 7;`,
  'forward.cmd': '@node show.mjs %*\r\n',
  'a & %OS%/twice.BAT': '@forward %*\r\n',
  'db/migrations/1.sql': 'CREATE TABLE notes (word text);\r\n',
  'add-note.cmd': '@node add-note.mjs\r\n',
  'add-note.mjs': `import pg from 'pg';
    await new pg.Pool({ allowExitOnIdle: true }).query("INSERT INTO notes VALUES ('migrated')");`,
  'leases.mjs': `import assert from 'node:assert/strict';
    import { spawn } from 'node:child_process';
    import { once } from 'node:events';
    import pg from 'pg';
    async function post(url) {
      const response = await fetch(url, { method: 'POST' });
      if (!response.ok) throw new Error(await response.text());
      return await response.json();
    }
    async function ask({ url }, text) {
      const client = new pg.Client(url);
      await client.connect();
      return String((await client.query({ text, rowMode: 'array' }).finally(() => client.end())).rows);
    }
    const assertFresh = async (lease) => assert.equal(await ask(lease, 'DELETE FROM notes RETURNING *'), 'migrated');
    const leases = process.env.BACKTAB_URL + '/leases?timeoutMs=${TIMEOUT_MS}';

    // Each holds the only place until it is killed: by its connection, and then by its process ID.
    for (const terms of ['""', '"&pid=" + process.pid']) {
      const code = 'process.stdin.resume(); fetch(process.argv[1] + ' + terms + ', { method: "POST" })' +
        '.then(async ({ body }) => { for await (const line of body) process.stdout.write(line); })';
      const holder = spawn(process.execPath, ['-e', code, leases]);
      await assertFresh(JSON.parse(await once(holder.stdout, 'data')));
      holder.kill('SIGKILL');
    }
    const own = await post(leases + '&pid=' + process.pid);
    await assertFresh(own);
    await post(own.lease + '/faults/crash');
    assert.equal(await ask(own, 'TABLE notes'), '');
    await post(own.lease + '/reset');
    await assertFresh(own);
    await post(own.lease + '/clock/set?time=2100-06-01');
    console.log('year', await ask(own, 'SELECT extract(year FROM now())'));`,
};

const windows = new Windows();
before(async () => {
  await windows.install(['postgres-18', 'redis'], `pg@${example.dependencies.pg}`);
  for (const [name, text] of Object.entries(files)) write(windows.directory, name, text);
  await windows.addCommand('show', 'show.mjs');
});
after(() => windows.remove());

const patience = `timeoutMs:=${TIMEOUT_MS}`;
const withRedis = (...command: string[]) =>
  windows.node(TOOL, 'with', 'redis', patience, '--', ...command);

const words = [
  ...['plain', '', 'a b', ' ', '\t', 'é 😀', 'a=b,c;d', '*', '/?', '(a)', ')', "'"],
  ...['"', '""', 'a"b', '{"a": "b c"}', '\\', 'C:\\a b\\', 'a\\\\', 'a\\"b', '\\\\"'],
  ...['%', '%%', '%OS%', '%1', '%*', '%OS:~0,1%', '!', '!OS!', '^', '^^', 'a^"b'],
  ...['a&echo', '" & echo read & "', '\\" & echo read', 'a|b', '>file', '<file', '&&', '2>&1'],
];

for (const command of [
  ['node', 'show.mjs'],
  ['forward'],
  ['a & %OS%\\twice.bat'],
  ['node_modules/.bin/show'],
]) {
  test(`${command.join(' ')} gets its arguments unchanged, and its status is the tool's`, async () => {
    const stdout = `${JSON.stringify(words)}\n`;
    const { stderr, ...result } = await withRedis(...command, ...words);
    assert.deepEqual(result, { status: 7, stdout });
    assert.match(stderr, /^[\s!]*backtab: WARNING: nothing connected.*[\s!]*$/);
  });
}

test('a command that cannot start gets a status and one sentence', async () => {
  for (const [command, expected, message] of [
    ['forward', 126, /^backtab: cannot run forward: argument 1 contains a line break.*\n$/],
    ['missing', 127, /no such command\n$/],
    ['missing.cmd', 127, /no such command\n$/],
  ] as const) {
    const { status, stdout, stderr } = await withRedis(command, 'a\nb');
    assert.match(stderr, message);
    assert.deepEqual([status, stdout], [expected, '']);
  }
});

test('a script of npm leases migrated databases, and a lease ends with its client', async () => {
  const server = ['postgres-18', patience, 'migrations=db\\migrations', 'migrate=add-note'];
  const running = windows.node(TOOL, 'with', '--max-leases=1', ...server, '--', 'npm', 'test');
  assert.match(await succeeds(running), /^year 2100$/m);
});
