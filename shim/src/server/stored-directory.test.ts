import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { packTar } from 'modern-tar';
import { frozenDisks } from '../nodejs/index.ts';
import { copyToDirectory, storedDirectory } from './stored-directory.ts';

test('what a launcher replaces or copies in a host directory stays private', async (t) => {
  const root = fs.mkdtempSync(join(tmpdir(), 'backtab-test-'));
  t.after(() => fs.rmSync(root, { recursive: true }));
  process.umask(0o022);
  fs.writeFileSync(join(root, 'old'), '', { mode: 0o640 });
  fs.mkdirSync(join(root, 'data'), 0o700);
  for (const path of ['/old', '/copy']) await storedDirectory(root).write(path, new Uint8Array(1));
  const tar = await packTar([{ header: { name: 'table', size: 1 }, body: 'x' }]);
  const disk = await frozenDisks.unpack(
    undefined,
    new Blob([new Uint8Array(tar)]).stream(),
    '/data',
  );
  await copyToDirectory(frozenDisks.view(disk), '/data', root, '/data');
  const modes = ['old', 'copy', 'data'].map((name) => fs.statSync(join(root, name)).mode & 0o777);
  assert.deepEqual(modes, [0o640, 0o600, 0o700]);

  await t.test('a second copy is refused, and leaves nothing', async () => {
    await assert.rejects(
      copyToDirectory(frozenDisks.view(disk), '/data', root, '/data'),
      /start again/,
    );
    assert.deepEqual(fs.readdirSync(root), ['copy', 'data', 'old']);
  });
});
