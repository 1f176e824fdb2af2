import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { write } from '../../tests/packages/databases/project.ts';
import { temporaryDirectory } from '../../tests/support/sdk.ts';
import { replaceMissingLinks } from './links.ts';

test('a link that would be dead in the package names its file instead', (t) => {
  const directory = temporaryDirectory(t);
  const kept = '[a](../README.md#top) [b](#here) [c](https://example.org)\n```c\nf[i](x);\n```\n';
  write(directory, 'README.md', '');
  write(directory, 'docs/page.md', `${kept}See [\`Pool\`](../src/pool.ts#L1). ![A](a.png)`);
  replaceMissingLinks(directory);
  assert.equal(
    readFileSync(join(directory, 'docs/page.md'), 'utf8'),
    `${kept}See \`Pool\` (\`src/pool.ts\` in a checkout). A (\`docs/a.png\` in a checkout)`,
  );
});
