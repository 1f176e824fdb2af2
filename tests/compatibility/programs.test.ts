/** Runs the scripts that earlier releases have frozen. `BACKTAB_NEEDS` chooses those that need something. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { toolchain } from '../../builder/checkout.ts';
import { backtabCommand } from '../../release/installed.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { root, run, runOk } from '../support/sdk.ts';
import { frozenReleases } from './releases.ts';
import { frozenScripts } from './scripts.ts';

const chosen = frozenScripts.filter(({ needs }) => needs === process.env['BACKTAB_NEEDS']);

test('each release has scripts', () => {
  assert.notEqual(chosen.length, 0);
  const versions = new Set(frozenScripts.map(({ version }) => version));
  assert.deepEqual([...versions], Object.keys(frozenReleases));
});

for (const { version, stem, needs } of chosen) {
  test(`${basename(stem)}, written for ${version}`, async () => {
    using project = new ServerProject();
    const cwd = project.directory;
    if (needs !== undefined && needs !== 'rust') await project.install(needs);
    if (needs === 'redis') {
      const prefix = join(cwd, 'clients');
      await runOk('npm', [
        'install',
        '--silent',
        '--no-audit',
        '--prefix',
        prefix,
        'ioredis@6.2.0',
      ]);
      symlinkSync(join(prefix, 'node_modules/ioredis'), join(cwd, 'node_modules/ioredis'));
    }
    for (const path of ['build', 'node_modules/@types'])
      symlinkSync(join(root, path), join(cwd, path));
    symlinkSync(backtabCommand, join(cwd, 'backtab'));
    const bin = join(cwd, 'node_modules/.bin');
    mkdirSync(bin);
    symlinkSync(process.execPath, join(bin, 'node'));
    symlinkSync(join(root, 'node_modules/typescript/bin/tsc'), join(bin, 'tsc'));
    const manual = `#!/bin/sh\nexec node '${import.meta.dirname}/manual.ts' ${frozenReleases[version]} "$@"\n`;
    writeFileSync(join(bin, 'manual'), manual, { mode: 0o755 });
    const env = {
      PATH: `${bin}:${process.env['PATH']}`,
      BACKTAB_TOOLCHAIN: toolchain,
      BACKTAB_PREFIX: join(cwd, 'prefix'),
      BACKTAB_DISKS: join(cwd, 'disks'),
      MAKEFLAGS: undefined,
      NODE_TEST_CONTEXT: undefined,
    };
    const { status, stdout, stderr } = await run('bash', ['-euo', 'pipefail', `${stem}.sh`], {
      cwd,
      env,
    });
    assert.equal(status, 0, stdout + stderr);
    assert.equal(stdout, readFileSync(`${stem}.out`, 'utf8'), stderr);
  });
}
