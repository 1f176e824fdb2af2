/** Which files the browsers flush, as strace shows. Killing a browser cannot reveal a missing flush. */
import assert from 'node:assert/strict';
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { findBrowser } from '../../cli/src/browser/browsers.ts';
import { storesOf } from '../../cli/src/browser/host/indexeddb-backend.ts';
import { FILE_THRESHOLD } from '../../shim/src/disk/store/indexeddb/store.ts';
import { assumption } from '../support/assumption.ts';
import { KillableBrowser } from '../support/killable-browser.ts';
import { usesSqlite } from '../support/profile.ts';
import { requireProgram } from '../support/requirements.ts';
import { createFile, putValue } from './storage.ts';

const STORE = 'shim/src/disk/store/indexeddb/store.ts';

requireProgram('strace', 'strace');

for (const [name, log, valueFile] of [
  ['chromium', usesSqlite ? /-wal>/ : /\.leveldb\/\d+\.log>/, /\.blob\/.*\d>/],
  ['firefox', /\/idb\/.*-wal>/, /\.files\/\d+>/],
] as const) {
  test(`the flushes of ${name}`, async (t) => {
    const browser = await KillableBrowser.start(name);
    t.after(() => browser.stop());
    const wrapper = join(browser.profile, 'traced');
    const strace = 'strace -f --seccomp-bpf -y -e trace=fsync,fdatasync -o "$0.log"';
    const script = `#!/bin/sh\nexec ${strace} '${findBrowser(name, process.env)}' "$@"`;
    writeFileSync(wrapper, script, { mode: 0o755 });
    process.env[`BACKTAB_${name.toUpperCase()}`] = wrapper;
    const page = await browser.open();
    // Creating the stores flushes them too.
    await putValue(page, 1, 'strict');
    await createFile(page, 'first');

    const trace = (): string[] =>
      readFileSync(`${wrapper}.log`, 'utf8').match(/http[_+].*>/g) ?? [];
    const flushedBy = async (work: () => Promise<void>): Promise<string> => {
      const { length } = trace();
      await work();
      return trace().slice(length).join('\n');
    };

    await t.test(assumption(`${name} flushes its log for a strict commit`, STORE), async () => {
      const flushed = await flushedBy(() => putValue(page, FILE_THRESHOLD - 1, 'strict'));
      assert.match(flushed, log);
      assert.doesNotMatch(flushed, valueFile);
    });

    if (name === 'chromium' && usesSqlite) {
      await t.test(assumption("a large value is in SQLite's log too", STORE), async () => {
        assert.match(await flushedBy(() => putValue(page, 1 << 20, 'strict')), log);
        const logs = globSync(`${storesOf(browser.profile)}/*/*-wal`);
        assert.ok(logs.some((path) => statSync(path).size > 1 << 20));
      });
      return;
    }

    await t.test(assumption(`${name} flushes a large value before that log`, STORE), async () => {
      const flushed = await flushedBy(() => putValue(page, 1 << 20, 'strict'));
      assert.match(flushed, new RegExp(`${valueFile.source}[^]*${log.source}`));
    });

    if (name !== 'firefox') return;
    const claim = 'firefox flushes its database of names, and its directory, for each new file';
    await t.test(assumption(claim, 'shim/src/disk/store/logged/opfs.ts'), async () => {
      const flushed = await flushedBy(() => createFile(page, 'second'));
      assert.match(flushed, /\/fs>[^]*\/fs\/metadata\.sqlite>/);
    });
  });
}
