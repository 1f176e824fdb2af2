import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { cgroupLimit } from './memory-limit.ts';

const version2 = (top = '/'): string => `29 23 0:26 ${top} /cg rw shared:4 - cgroup2 cgroup2 rw`;
const version1 = (top = '/'): string => `40 36 0:36 ${top} /cg/memory rw - cgroup cgroup rw,memory`;
const UNLIMITED = '9223372036854771712';

for (const [what, cgroup, mountinfo, files, expected] of [
  [
    'a slice limits its service',
    '0::/a.slice/b.slice/c.service',
    version2(),
    {
      'a.slice/memory.max': 700,
      'a.slice/b.slice/memory.max': 900,
      'a.slice/b.slice/c.service/memory.max': 'max',
      'other.slice/memory.max': 1,
    },
    700,
  ],
  ['memory.high is a limit', '0::/a/b', version2(), { 'a/memory.high': 500 }, 500],
  ['the top of a namespace limits its cgroups', '0::/a', version2(), { 'memory.max': 300 }, 300],
  [
    'the top of a namespace does not limit a process outside it',
    '0::/../a',
    version2(),
    { 'memory.max': 300 },
    Infinity,
  ],
  [
    'a mount of another cgroup does not count',
    '0::/ab',
    version2('/a'),
    { 'memory.max': 300 },
    Infinity,
  ],
  [
    'a parent of version 1 limits its child, beside version 2',
    '5:cpu:/other\n4:blkio,memory:/pod/app\n0::/',
    `${version2()}\n${version1()}`,
    {
      'memory/pod/memory.limit_in_bytes': 600,
      'memory/pod/app/memory.limit_in_bytes': UNLIMITED,
      'memory/other/memory.limit_in_bytes': 1,
    },
    600,
  ],
  [
    "a container's mount begins at its own cgroup",
    '4:memory:/my\\x2dpod/app/job',
    version1('/my\\134x2dpod/app'),
    { 'memory/job/memory.limit_in_bytes': 400 },
    400,
  ],
  [
    'version 1 reports the limit of a parent outside the namespace',
    '4:memory:/',
    version1(),
    { 'memory/memory.stat': 'cache 1\nhierarchical_memory_limit 800\nhierarchical_memsw_limit 2' },
    800,
  ],
  ['a system without cgroups has no limit', '', '', {}, Infinity],
] as const) {
  test(what, (t) => {
    const root = mkdtempSync(join(tmpdir(), 'backtab-cgroups-'));
    t.after(() => rmSync(root, { recursive: true }));
    const write = (path: string, text: unknown): void => {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), `${String(text)}\n`);
    };
    write('proc/self/cgroup', cgroup);
    write('proc/self/mountinfo', mountinfo);
    for (const [path, text] of Object.entries(files)) write(`cg/${path}`, text);
    assert.equal(cgroupLimit(root), expected);
  });
}
