/** Where others' sources come from when the mirror does not have those of Debian 12. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { test } from 'node:test';
import { root, run, runOk, temporaryDirectory } from './support.ts';

test('another version is taken only when the mirror has dropped the release', async (t) => {
  const directory = temporaryDirectory(t);
  mkdirSync(join(directory, 'tree/DEBIAN'), { recursive: true });
  writeFileSync(join(directory, 'tree/file'), '');
  writeFileSync(
    join(directory, 'tree/DEBIAN/control'),
    'Package: some\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n',
  );
  await runOk('dpkg-deb', ['--build', 'tree', 'some_1_all.deb'], { cwd: directory });
  // It has the package for every release but bookworm, of which it says $TROUBLE.
  writeFileSync(
    join(directory, 'apt-get'),
    `#!/bin/sh
[ "$1" != indextargets ] || exec echo mirror
! grep -q bookworm "\${2#*=}" || { echo "$TROUBLE" >&2; exit 100; }
case "$*" in *download*) cp '${directory}/some_1_all.deb' . ;; esac
`,
    { mode: 0o755 },
  );
  const fetched = join(directory, 'fetched');
  const fetch = (TROUBLE: string) =>
    run(join(root, 'sdk/fetch-debian-source.sh'), ['--binary', 'some', fetched], {
      env: { TROUBLE, PATH: `${directory}${delimiter}${process.env['PATH'] ?? ''}` },
    });

  const busy = await fetch('E: 503 Service Unavailable');
  assert.equal(busy.status, 1);
  assert.match(busy.stderr, /503 Service Unavailable\n.* package some could not be fetched; .*\n$/);
  assert.ok(!existsSync(fetched));

  const gone = await fetch("E: The repository 'bookworm Release' does not have a Release file.");
  assert.equal(gone.status, 0);
  assert.match(gone.stderr, /no longer has Debian bookworm; taking this system's version/);
  assert.ok(existsSync(join(fetched, 'file')));
});
