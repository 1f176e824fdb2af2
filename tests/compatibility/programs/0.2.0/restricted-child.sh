# shellcheck shell=bash
# needs: redis
echo "import { forNodeTest } from 'backtab/test'; forNodeTest({ redis: {} });" >servers.mjs
cat >app.cjs <<'END'
const url = new URL(process.env.REDIS_URL);
require('node:net').connect(url.port, url.hostname).end('PING\r\n').pipe(process.stdout);
END
cat >ping.test.mjs <<'END'
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
test('ping', () =>
  writeFileSync('reply', execFileSync(process.execPath, ['--permission', '--allow-net', 'app.cjs'])));
END
node --test --import ./servers.mjs ping.test.mjs >&2
cat reply
