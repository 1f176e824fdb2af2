/** `network().fetch` with the classes of jsdom and happy-dom, under the real test runners. */
import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { tarballOf } from '../../release/servers/packed.ts';
import { Project } from '../packages/npm/project.ts';
import { runOk } from '../support/sdk.ts';

const project = new Project();
after(() => project.remove());

const DEFINE = 'define({ network, test, expect, runInNewContext });';
const files = {
  'jest.test.cjs': `const { runInNewContext } = require('node:vm');
    const { network } = require('backtab');
    const define = require('./cases.cjs');${DEFINE}`,
  'vitest.test.mjs': `import { runInNewContext } from 'node:vm';
    import { network } from 'backtab';
    import { expect, test } from 'vitest';
    import define from './cases.cjs';${DEFINE}`,
};

before(async () => {
  const jest = ['jest@30.5.2', 'jest-environment-jsdom@30.5.2'];
  const happyDom = ['happy-dom@21.0.4', '@happy-dom/jest-environment@21.0.4'];
  await project.install(await tarballOf('backtab'), ...jest, ...happyDom, 'vitest@5.1.2');
  copyFileSync(
    join(import.meta.dirname, 'dom-imitations.cjs'),
    join(project.directory, 'cases.cjs'),
  );
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(project.directory, name), text);
});

const JEST = 'node_modules/jest/bin/jest.js jest.test --env=';
const VITEST = 'node_modules/vitest/vitest.mjs run vitest.test --environment=';

for (const [name, command] of [
  ['Jest with jsdom', `${JEST}jsdom`],
  ['Jest with happy-dom', `${JEST}@happy-dom/jest-environment`],
  ['Vitest with jsdom', `${VITEST}jsdom`],
  ['Vitest with happy-dom', `${VITEST}happy-dom`],
] as const) {
  test(`fetch takes the bodies, headers and signals of ${name}`, async () => {
    const { stdout, stderr } = await runOk(process.execPath, command.split(' '), {
      cwd: project.directory,
      env: { NO_COLOR: '1', NODE_TEST_CONTEXT: undefined },
    });
    assert.match(stdout + stderr, /Tests:? +9 passed/);
  });
}
