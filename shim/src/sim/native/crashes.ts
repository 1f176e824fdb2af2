/** Replays a run, and keeps what is needed to repeat its kills and power losses on Linux. */
import { exportTar } from '../../disk/tar/export-tar.ts';
import type { Model, SimNode } from '../model.ts';
import { ProgramNode, type Crash } from '../node.ts';
import type { RunResult, SimEvent } from '../result.ts';
import type { Simulation } from '../simulation.ts';
import { Landmarks, NEWLINE, type Landmark } from './landmarks.ts';

/** A node's persistent disks at one moment, with the one at `/` first. */
export type DiskStates = readonly { readonly path: string; tar(): ReadableStream<Uint8Array> }[];

/** A kill or a power loss. */
export interface RecordedCrash {
  readonly node: string;
  readonly kind: Crash;
  readonly timeMs: number;
  readonly after: DiskStates;
  /** The life that it has ended. A node can also lose power while it is down. */
  readonly life: { readonly before: DiskStates; readonly way: readonly Landmark[] } | undefined;
}

/** @param use - can read the disks until it has finished */
export async function replayCrashes(
  sim: Simulation,
  { seed, faults, fileSystem }: RunResult,
  use: (crashes: readonly RecordedCrash[]) => Promise<void>,
): Promise<void> {
  const crashes: RecordedCrash[] = [];
  const lives = new Map<string, { before: DiskStates; landmarks: Landmarks }>();
  const model: Model = {
    start(life) {
      const landmarks = new Landmarks();
      life.ondiskcall = (...call) => landmarks.add(...call);
      lives.set(life.node.name, { before: disksOf(life.node), landmarks });
    },
    crashed(node, kind) {
      const ended = lives.get(node.name);
      const life = ended && { before: ended.before, way: [...ended.landmarks.way] };
      if (kind === 'kill' && life === undefined) return;
      crashes.push({ node: node.name, kind, timeMs: node.run.now(), after: disksOf(node), life });
    },
    end: ({ node }) => void lives.delete(node.name),
  };
  const onevent = ({ node, type, bytes }: SimEvent): void => {
    const landmarks = lives.get(node)?.landmarks;
    if (type === 'message' && bytes) landmarks?.add('send');
    if (['stdout', 'stderr'].includes(type) && bytes?.includes(NEWLINE)) landmarks?.add('print');
  };
  await sim.run(seed, {
    faults,
    fileSystem,
    model,
    onevent,
    isQuick: true,
    onstop: () => use(crashes),
  });
}

/** While a node is down, its mounts are copies. */
function disksOf(node: SimNode): DiskStates {
  const mounts = node instanceof ProgramNode ? node.mounts?.all : undefined;
  return (mounts ?? []).flatMap((mount) =>
    'disk' in mount ? { path: mount.path, tar: () => exportTar(mount.disk, '/') } : [],
  );
}
