import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../tests/support/sdk.ts';
import { writeNeeds } from './needs.ts';

test('a killed llvm-nm fails the build of a port', (t) => {
  const top = temporaryDirectory(t);
  writeFileSync(join(top, 'nm'), '#!/bin/sh\nkill -KILL $$\n', { mode: 0o755 });
  writeFileSync(join(top, 'driver.conf'), `names=${join(top, 'nm')}\n`);
  writeFileSync(join(top, 'libany.a'), '');
  assert.throws(() => writeNeeds(top, top, top), { name: 'ToolError', message: /SIGKILL/ });
});
