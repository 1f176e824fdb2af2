/** A simulated disk behind wasi:filesystem, without programs. */
import assert from 'node:assert/strict';
import {
  listTree,
  MemoryStore,
  openDisk,
  readFile,
  writeFiles,
  type Disk,
} from '../../../disk/index.ts';
import { DescriptorFlags, OpenFlags, type Descriptor } from '../../../generated/filesystem.ts';
import { hostWith, testHost } from '../../../host/testing/hosts.ts';
import { createFilesystem } from '../../../wasi/filesystem.ts';
import type { Life, SimDisk, SimNode } from '../../model.ts';
import { Random } from '../../random.ts';
import { CURRENT_RULES } from '../../rules.ts';
import type { SimFileSystem } from '../choice.ts';
import { DiskErrors } from '../errors.ts';
import { createSimDisk, readDiskImage, type DiskImage } from '../index.ts';

const { read: R, write: W } = DescriptorFlags;

export async function imageOf(files: Record<string, string>): Promise<DiskImage> {
  const disk = await openDisk(testHost, new MemoryStore());
  const entries = Object.entries(files).map(([path, text]) => [path, Buffer.from(text)] as const);
  await writeFiles(disk, Object.fromEntries(entries));
  return readDiskImage(disk).finally(() => disk.close());
}

/** A node whose faults a test places by hand. */
export class Machine {
  /** The kinds of faults that happen at their next event. */
  readonly faults = new Set<string>();
  readonly heals: (() => void)[] = [];
  readonly random: Random;
  readonly simDisk: SimDisk;
  timeMs = 0;
  disk!: Disk;
  root!: Descriptor;
  readonly #node: SimNode;

  constructor(
    image: DiskImage,
    seed: number,
    fileSystem: SimFileSystem = 'strict',
    rules = CURRENT_RULES,
  ) {
    const random = new Random(seed);
    this.random = random;
    this.#node = {
      name: 'node',
      run: {
        setup: { rules },
        fileSystem,
        now: () => this.timeMs,
        healAfter: (_: number, heal: () => void) => this.heals.push(heal),
      },
      random: () => random,
      record: () => undefined,
      faultPoint: ({ kind }: { kind: string }) => ({
        next: () => (this.faults.delete(kind) ? { random, describe: () => undefined } : undefined),
      }),
    } as unknown as SimNode;
    this.simDisk = createSimDisk(this.#node, '/', image);
  }

  async boot(): Promise<this> {
    const host = hostWith({ after: (_, callback) => (queueMicrotask(callback), () => undefined) });
    const { signal } = new AbortController();
    const diskErrors = new DiskErrors(() => 0);
    const life = { node: this.#node, host, signal, crashPoint: () => false, diskErrors };
    this.disk = await this.simDisk.open(life as unknown as Life);
    const mounts = [{ path: '/', disk: this.disk }];
    const preopens = createFilesystem({ host, mounts })['wasi:filesystem/preopens'];
    this.root = preopens.getDirectories()[0]?.[0] ?? assert.fail();
    return this;
  }

  async crash(kind: 'kill' | 'power'): Promise<void> {
    this.simDisk.crash(kind, this.random);
    this.disk.abandon();
    await this.boot();
  }

  async open(path: string, flags = R | W): Promise<Descriptor> {
    return this.root.openAt(0, path, OpenFlags.create, flags);
  }

  async write(path: string, text: string, offset = 0): Promise<Descriptor> {
    const file = await this.open(path);
    await file.write(Buffer.from(text), offset);
    return file;
  }

  async syncDirectory(path: string): Promise<void> {
    await (await this.root.openAt(0, path, OpenFlags.directory, R)).sync();
  }

  /** All files, such as `a=512x,3_ d/`: runs of one character, with `_` for zeros. */
  async state(): Promise<string> {
    const parts: string[] = [];
    for (const { path, inode } of (await listTree(this.disk, '/')).slice(1)) {
      const text = inode.type === 'file' && Buffer.from(await readFile(this.disk, path)).toString();
      const runs = text === false ? [] : (text.replaceAll('\0', '_').match(/(.)\1*/g) ?? []);
      const short = runs.map((run) => (run.length === 1 ? run : `${run.length}${run[0]}`));
      parts.push(text === false ? `${path}/` : `${path}=${short.join()}`);
    }
    return parts.sort().join(' ');
  }
}

/** All states in which the disk is found after `work` and a power loss. */
export async function outcomes(
  files: Record<string, string>,
  work: (machine: Machine) => Promise<unknown>,
  tries = 250,
  fileSystem?: SimFileSystem,
): Promise<string[]> {
  const image = await imageOf(files);
  const states = new Set<string>();
  for (let seed = 1; seed <= tries; seed++) {
    const machine = await new Machine(image, seed, fileSystem).boot();
    await work(machine);
    await machine.crash('power');
    states.add(await machine.state());
  }
  return [...states].sort();
}
