/** `port add` of a prebuilt port, after an upgrade of the SDK package. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { runOk, temporaryDirectory } from '../../tests/support/sdk.ts';
import type { Origin } from './prefix.ts';

/** Adds zlib over an installed one. Resolves to the messages, and to whose header is there then. */
async function addOver(t: TestContext, origin?: Partial<Origin>): Promise<string> {
  const top = temporaryDirectory(t);
  const sdk = 'node_modules/@backtab/sdk';
  const files = {
    'package.json': '{ "version": "1.0.0" }',
    [`${sdk}/package.json`]: '{ "version": "1.0.0", "digest": "new" }',
    [`${sdk}/ports/index.json`]: '[{ "name": "zlib", "depends": [], "isPrebuilt": true }]',
    [`${sdk}/ports/zlib/include/zlib.h`]: 'replaced',
    'prefix/include/zlib.h': 'kept',
    'prefix/share/backtab/ports/zlib': 'include/zlib.h\n',
    ...(origin && { 'prefix/share/backtab/origins/zlib': JSON.stringify(origin) }),
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(top, file)), { recursive: true });
    writeFileSync(join(top, file), text);
  }
  const env = {
    BACKTAB_LAUNCHER: join(top, 'backtab'),
    BACKTAB_PREFIX: join(top, 'prefix'),
    CFLAGS: undefined,
    CXXFLAGS: undefined,
  };
  const main = join(import.meta.dirname, 'main.ts');
  const { stderr } = await runOk(process.execPath, [main, 'add', 'zlib'], { env });
  return stderr + readFileSync(join(top, 'prefix/include/zlib.h'), 'utf8');
}

test('a prebuilt port of another release is replaced', async (t) => {
  assert.equal(await addOver(t, { sdk: 'old' }), 'replaced');
});

test("the user's build stays, with a warning if another release has made it", async (t) => {
  const warning = /^backtab: warning: .* another release.*"backtab port remove zlib".*\nkept$/;
  assert.match(await addOver(t, { key: 'any', sdk: 'new' }), /already installed\nkept$/);
  assert.match(await addOver(t, { key: 'any', sdk: 'old' }), warning);
  assert.match(await addOver(t), warning);
});
