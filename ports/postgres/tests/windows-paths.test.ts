/** tests/packages/systems runs the clients on Windows. These are the rarer spellings, and shares, which Wine lacks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forWindows } from '../windows-paths.ts';

function translate(line: string, cwd = 'C:\\app', env = {}) {
  const [client = '', ...args] = line.split(' ');
  return forWindows(client, { cwd, args, env, binds: [] }, (path) => !path.startsWith('X'));
}

test('only the arguments that name files are translated', () => {
  const lines = {
    'psql -Atf db\\a -o..\\b -L d:/c': '-Atf /C:/app/db/a -o/C:/b -L /D:/c',
    'psql --file=\\a --out NUL -f - -f db/a': '--file=/C:/a --out /dev/null -f - -f db/a',
    'psql -c \\dt -c\\df -F -f a\\b --command \\l': '-c \\dt -c\\df -F -f a\\b --command \\l',
    'pg_dump -cf \\\\?\\C:\\a --filter C:b': '-cf /C:/a --filter /C:/app/b',
    'pg_restore -t a\\b --dbname X://y .\\dump': '-t a\\b --dbname X://y /C:/app/dump',
    'pgbench -L 5 -f .\\a@2': '-L 5 -f /C:/app/a@2',
    'pgbench --log postgres://h/d': '--log postgres://h/d',
  };
  for (const [line, expected] of Object.entries(lines))
    assert.equal(translate(line).args.join(' '), expected);
  const { env } = translate('psql', 'C:\\', { PGPASSFILE: 'D:\\a', PGPASSWORD: 'a\\b' });
  assert.deepEqual(env, { PGPASSFILE: '/D:/a', PGPASSWORD: 'a\\b' });
});

test('a share is mounted, and a missing drive is not', () => {
  assert.deepEqual(translate('psql -f X:\\a -o \\\\?\\UNC\\nas\\s\\b', '\\\\nas\\s\\app'), {
    ...{ cwd: '/nas:s/app', args: ['-f', '/X:/a', '-o', '/nas:s/b'], env: {} },
    binds: ['/=\\\\nas\\s\\', '/nas:s=\\\\nas\\s\\'],
  });
});
