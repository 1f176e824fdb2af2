/** What a program's first `readdir` asks of the host, and what it sees of later changes. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { spawn, type SpawnOptions } from 'backtab';
import { root } from '../support/tool.ts';
import { scratchDirectory } from './support.ts';

const scratch = scratchDirectory();
const program = join(scratch, 'spool.wasm');
fs.writeFileSync(
  join(scratch, 'spool.c'),
  String.raw`
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
int main(int argc, char** argv) {
  char name[300];
  mkdir("/spool", 0755);
  if (chdir("/spool") != 0) return 1;
  for (int i = 0; i < 3000; i++) sprintf(name, "job%d", i), close(creat(name, 0644));
  DIR* directory = opendir(".");
  int taken = 0;
  for (struct dirent* entry; (entry = readdir(directory));) {
    if (entry->d_name[0] == '.') continue;
    sprintf(name, "%s.done", entry->d_name);
    taken += rename(entry->d_name, name) == 0;
    if (strcmp(argv[1], "first") == 0) break;
  }
  printf("%d", taken);
}`,
);
execFileSync(join(root, 'backtab'), ['cc', '-O1', 'spool.c', '-o', program], { cwd: scratch });

const run = (options: Omit<SpawnOptions, 'program'>): Promise<string> =>
  new Response(spawn({ program, ...options }).stdout).text();

test('the first readdir takes one buffer of entries from the host', async () => {
  let reads = 0;
  const write = (line: string): void =>
    void (reads += line.split('read-directory-entry').length - 1);
  assert.equal(await run({ args: ['first'], trace: { write, packages: ['filesystem'] } }), '1');
  assert.ok(reads > 0 && reads < 100, `${reads} entries were read`);
});

test('a program that renames each entry meets each once, on a disk and on the host', async () => {
  assert.equal(await run({ args: ['all'] }), '3000');
  const directory = fs.mkdtempSync(join(scratch, 'spool'));
  assert.equal(await run({ args: ['all'], mounts: { '/spool': { directory } } }), '3000');
});
