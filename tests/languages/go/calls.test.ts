/** The translation of system calls, and the standard packages that read the system's files. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { backtabCommand } from '../../../release/installed.ts';
import { GoProject } from './support.ts';

const project = new GoProject('build/go-calls', { CGO_ENABLED: '0' });
const file = (name: string): string => join(project.folder, name);
rmSync(project.folder, { recursive: true, force: true });
cpSync(join(import.meta.dirname, 'calls'), project.folder, { recursive: true });
// Go comes with a copy of this module.
const SYS = 'golang.org/x/sys';
const goRoot = project.nativeGo('env GOROOT').trim();
cpSync(join(goRoot, 'src/cmd/vendor', SYS), file('sys'), { recursive: true });
writeFileSync(file('sys/go.mod'), `module ${SYS}\ngo 1.26\n`);
writeFileSync(
  file('go.mod'),
  `module calls\ngo 1.26\nrequire ${SYS} v0.0.0\nreplace ${SYS} => ./sys\n`,
);
const program = project.build();
const expected = project.nativeGo('run .');

function run(option: string, ...args: string[]): string {
  const words = ['run', '--timeout=200', '--name=here', option, program, ...args];
  return execFileSync(backtabCommand, words, { encoding: 'utf8' });
}

for (const option of ['--runtime=node', '--browser=chromium']) {
  test(`a program prints what it prints on Linux, with ${option}`, () => {
    assert.match(expected, /\ndone\n$/);
    assert.equal(run(option), expected);
  });
}

test('what cannot be translated is refused, and nodes have names', () => {
  assert.deepEqual(run('--runtime=node', 'limits').trim().split('\n'), [
    'second results true 3 0',
    'time left {0 0}',
    `untranslated${' ENOSYS'.repeat(8)}`,
    'anonymous cannot allocate memory',
    `growth${' file too large'.repeat(3)}`,
    'unmapped <nil> <nil>',
    'large file cannot allocate memory',
    ...Array<string>(3).fill('names [10.0.0.1 fd00:b7ab::1] [10.0.0.1] [10.9.9.9] true'),
    'another server true',
    'canceled dial udp 127.0.0.1:53: operation was canceled',
    'done',
  ]);
});

test('only programs that may store to a mapped file get write barriers', () => {
  for (const [hasThem, call] of [
    [true, 'syscall.Mmap(3, 0, 4096, unix.Getpid(), syscall.MAP_SHARED)'],
    [true, 'unix.MmapPtr(3, 0, nil, 4096, 3, unix.MAP_SHARED)'],
    [true, 'unix.Syscall6(unix.SYS_MMAP, 0, 4096, 3, unix.MAP_SHARED, 3, 0)'],
    [true, 'value = unix.Mmap'],
    [
      false,
      'unix.Mmap(3, 0, 4096, unix.PROT_READ, unix.Getpid()); unix.MmapPtr(-1, 0, nil, 4096, 3, 0x22)',
    ],
  ] as const) {
    const text = `package main\nimport ("syscall"; "${SYS}/unix")\nvar value any = syscall.EIO + unix.EIO\nfunc main() { ${call} }`;
    const built = project.write({ 'maps/main.go': text }).build('./maps');
    assert.equal(readFileSync(built).includes('backtab:mark'), hasThem, call);
  }
});
