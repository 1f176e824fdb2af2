/** The known patterns of crash consistency, with what ext4 can leave of each. */
import type { Descriptor } from '../../../generated/filesystem.ts';
import type { Machine } from './machine.ts';

/** Runs calls such as `write PATH OFFSET COUNT`, which writes `n`. Files are opened on first use. */
export async function runScript(machine: Machine, script: string): Promise<void> {
  const open = new Map<string, Descriptor>();
  for (const line of script.split('; ')) {
    const [call, path = '', first = '', second] = line.split(' ');
    if (call === 'sleep') machine.timeMs += 1000 * Number(path);
    else if (call === 'kill') await machine.crash('kill');
    else if (call === 'mkdir') await machine.root.createDirectoryAt(path);
    else if (call === 'unlink') await machine.root.unlinkFileAt(path);
    else if (call === 'rename') await machine.root.renameAt(path, machine.root, first);
    else if (call === 'syncdir') await machine.syncDirectory(path);
    else {
      const file = open.get(path) ?? (await machine.open(path));
      open.set(path, file);
      if (call === 'write') await file.write(Buffer.alloc(Number(second), 'n'), Number(first));
      else if (call === 'truncate') await file.setSize(Number(first));
      else if (call === 'fsync') await file.sync();
      else if (call === 'fdatasync') await file.syncData();
      else if (call === 'close') file[Symbol.dispose]?.();
      else if (call !== 'create') throw new Error(`unknown call in "${line}"`);
    }
  }
}

interface Litmus {
  readonly name: string;
  readonly files: Record<string, string>;
  readonly script: string;
  /** As `Machine.state` writes them, sorted. */
  readonly states: readonly string[];
}

export const litmusTests: readonly Litmus[] = [
  {
    name: 'a sync of a new file covers its name and its directory',
    files: {},
    script: 'mkdir d; write d/f 0 1; fdatasync d/f',
    states: ['d/ d/f=n'],
  },
  {
    name: 'fsync commits the earlier names of other files, but not their data',
    files: { f: 'o' },
    script: 'write g 0 1; write f 0 1; fsync f',
    states: ['f=n g=', 'f=n g=_', 'f=n g=n'],
  },
  {
    name: 'fdatasync of an overwrite commits nothing',
    files: { f: 'o' },
    script: 'write f 0 1; rename f g; fdatasync f',
    states: ['f=n', 'g=n'],
  },
  {
    name: 'fdatasync of an append commits the journal',
    files: { f: 'o' },
    script: 'create g; write f 1 1; fdatasync f',
    states: ['f=o,n g='],
  },
  {
    name: 'fdatasync of a write into a hole commits the journal',
    files: {},
    script: 'truncate f 2; fsync f; create g; write f 0 1; fdatasync f',
    states: ['f=n,_ g='],
  },
  {
    name: 'fsync of an unchanged file commits nothing',
    files: { f: 'o' },
    script: 'create g; fsync f',
    states: ['f=o', 'f=o g='],
  },
  {
    name: 'fsync of a renamed file covers the rename',
    files: { f: 'o' },
    script: 'rename f g; fsync g',
    states: ['g=o'],
  },
  {
    name: 'a rename after the fsync can be lost',
    files: { f: 'o' },
    script: 'write t 0 1; fsync t; rename t f',
    states: ['f=n', 'f=o t=n'],
  },
  {
    name: 'names keep their order across directories',
    files: { a: 'a', 'd/b': 'b' },
    script: 'rename a c; unlink d/b',
    states: ['a=a d/ d/b=b', 'c=a d/', 'c=a d/ d/b=b'],
  },
  {
    name: 'truncations and names keep their order',
    files: { a: 'a', b: 'b' },
    script: 'truncate a 0; create c; truncate b 0',
    states: ['a= b= c=', 'a= b=b', 'a= b=b c=', 'a=a b=b'],
  },
  {
    name: 'a rename over a file has the size, but its blocks can be zeros',
    files: { f: 'o' },
    script: 'write t 0 5000; rename t f; syncdir .',
    states: ['f=4096n,904_', 'f=5000_', 'f=5000n'],
  },
  {
    name: 'the next commit has the data of such a rename',
    files: { f: 'o' },
    script: 'write t 0 5000; rename t f; syncdir .; create g; syncdir .',
    states: ['f=5000n g='],
  },
  {
    name: 'that commit comes within 5 seconds',
    files: { f: 'o' },
    script: 'write t 0 5000; rename t f; syncdir .; sleep 6',
    states: ['f=5000n'],
  },
  {
    name: 'a rename to a new name can leave an empty file',
    files: {},
    script: 'write t 0 1; close t; rename t f; syncdir .',
    states: ['f=', 'f=_', 'f=n'],
  },
  {
    name: 'replacing by truncation can leave an empty file',
    files: { f: 'oo' },
    script: 'truncate f 0; write f 0 1; close f',
    states: ['f=', 'f=2o', 'f=_', 'f=n'],
  },
  {
    name: 'a commit after the close of a truncated file has its size',
    files: { f: 'oo' },
    script: 'truncate f 0; write f 0 1; close f; create g; syncdir .',
    states: ['f=_ g=', 'f=n g='],
  },
  {
    name: 'a kill closes a truncated file',
    files: { f: 'oo' },
    script: 'truncate f 0; write f 0 1; kill; create g; syncdir .',
    states: ['f=_ g=', 'f=n g='],
  },
  {
    name: 'an append in new blocks leaves a prefix of whole blocks, whose last ones can be zeros',
    files: { f: '' },
    script: 'write f 0 5000',
    states: ['f=', 'f=4096_', 'f=4096n', 'f=4096n,904_', 'f=5000_', 'f=5000n'],
  },
  {
    name: 'write-back follows the offsets, and journals sizes at the ends of blocks',
    files: { f: '' },
    script: 'write f 4096 1; write f 0 1',
    states: ['f=', 'f=4096_,n', 'f=4097_', 'f=n,4095_', 'f=n,4095_,n', 'f=n,4096_'],
  },
  {
    name: 'an append within the last block can leave zeros',
    files: { f: 'o' },
    script: 'write f 1 2',
    states: ['f=o', 'f=o,2_', 'f=o,2n'],
  },
  {
    name: 'a commit covers the size of such an append',
    files: { f: 'o' },
    script: 'write f 1 2; create g; syncdir .',
    states: ['f=o,2_ g=', 'f=o,2n g='],
  },
  {
    name: 'appends to two files survive in any combination',
    files: { a: '', b: '' },
    script: 'write a 0 1; write b 0 1',
    states: ['', '_', 'n'].flatMap((a) => ['', '_', 'n'].map((b) => `a=${a} b=${b}`)),
  },
  {
    name: 'an overwrite and a later append survive in any combination',
    files: { f: 'o'.repeat(4096) },
    script: 'write f 0 1; write f 4096 1',
    states: ['f=4096o', 'f=4096o,_', 'f=4096o,n', 'f=n,4095o', 'f=n,4095o,_', 'f=n,4095o,n'],
  },
  {
    name: 'blocks that were filled with zeros tear by sectors',
    files: { f: '\0'.repeat(513) },
    script: 'write f 511 2',
    states: ['f=511_,2n', 'f=511_,n,_', 'f=512_,n', 'f=513_'],
  },
  {
    name: 'preallocated blocks appear whole, and in order',
    files: {},
    script: 'truncate f 5000; fsync f; write f 0 5000',
    states: ['f=4096n,904_', 'f=5000_', 'f=5000n'],
  },
  {
    name: 'growing a file commits its size without earlier data',
    files: {},
    script: 'write f 0 1; truncate f 2; syncdir .',
    states: ['f=2_', 'f=n,_'],
  },
  {
    name: 'a truncation can zero the rest of its block before it is committed',
    files: { f: 'ooo' },
    script: 'truncate f 1',
    states: ['f=3o', 'f=o', 'f=o,2_'],
  },
  {
    name: 'the commit of a new size waits for the block at the old end',
    files: { f: 'o' },
    script: 'write f 1 1; truncate f 3; syncdir .',
    states: ['f=o,n,_'],
  },
  {
    name: 'the journal commits after 5 seconds',
    files: {},
    script: 'write f 0 1; sleep 6',
    states: ['f=', 'f=_', 'f=n'],
  },
  {
    name: 'data is written back after 35 seconds',
    files: {},
    script: 'write f 0 1; sleep 42; create g',
    states: ['f=n', 'f=n g='],
  },
];
