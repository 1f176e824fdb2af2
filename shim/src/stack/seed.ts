import {
  frozenDisks,
  listDisks,
  ServerSlot,
  spawn,
  type Node,
  type SpawnOptions,
} from '../index.ts';
import { DEFAULT_NETWORK } from '../common/description.ts';
import type { FrozenDisk } from '../disk/frozen/format.ts';
import { messageOf } from '../thrown.ts';

/** Fills a named root disk that is new from a tar archive, or resolves to the contents of one in memory. */
export async function seedRoot(
  { disk, network = DEFAULT_NETWORK }: SpawnOptions,
  seed: Uint8Array,
): Promise<FrozenDisk | undefined> {
  if (disk === undefined) return await unpackSeed(seed);
  const exists = (await listDisks()).some((each) => each.network === network && each.name === disk);
  // One commit writes it, so an interrupted start leaves no partial disk that the next would accept.
  if (!exists) await frozenDisks.toNamed(await unpackSeed(seed), { disk, network }, 'keep');
  return undefined;
}

/** Like `spawn`, but a root disk that is new or in memory starts with the contents of a tar archive. */
export async function spawnSeeded(options: SpawnOptions, seed: Uint8Array): Promise<Node> {
  const root = await seedRoot(options, seed);
  if (root === undefined) return spawn(options);
  const slot = new ServerSlot();
  const node = slot.spawn(options, { '/': root });
  const exited = node.exited.then(async (status) => {
    await slot.close(false);
    return status;
  });
  return {
    ...{
      stdin: node.stdin,
      stdout: node.stdout,
      stderr: node.stderr,
      started: node.started,
      exports: node.exports,
      exited,
    },
    kill: (signal) => node.kill(signal),
    resize: (columns, rows) => node.resize(columns, rows),
    publish: (port, where) => node.publish(port, where),
  };
}

async function unpackSeed(seed: Uint8Array): ReturnType<typeof frozenDisks.unpack> {
  try {
    return await frozenDisks.unpack(undefined, new Blob([new Uint8Array(seed)]).stream(), '/');
  } catch (cause) {
    throw new Error(
      `the seed of a program must be a tar archive, as "backtab disk export" writes: ${messageOf(cause)}`,
      { cause },
    );
  }
}
