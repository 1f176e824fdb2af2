/** `backtab up --watch`. */
import { isDeepStrictEqual } from 'node:util';
import { ToolError } from '../../../builder/errors.ts';
import { machineSource, type Source } from '../../../shim/src/tool/cluster.ts';
import type { Loaded, Plan } from '../../../shim/src/tool/stack.ts';
import type { RuntimeOptions } from '../browser/runtime.ts';
import { report } from '../common/output/report.ts';
import { shellBuild } from './build.ts';
import type { WatchOptions } from './flags.ts';
import { WatchLoop, type Target } from './loop.ts';
import { watchArchives, writableDirectories } from './mounts.ts';
import { orNothing, type Watcher } from './watcher.ts';

interface RunningCluster {
  update(loaded: Loaded, names: readonly string[]): Promise<void>;
}

/** What `backtab up` provides. */
interface Runner {
  load(source: Source): Promise<Loaded>;
  start(loaded: Loaded): Promise<RunningCluster>;
}

/** This machine's files, each of which is watched from before it is read. */
function watchedSource(inputs: Watcher): Source {
  const listed = new Set<string>();
  return {
    ...machineSource,
    read(path) {
      if (!listed.has(path)) inputs.add(path);
      return machineSource.read(path);
    },
    async list(directory, isExcluded, warn) {
      inputs.add(directory, { filter: (path) => orNothing(() => isExcluded(path)) !== true });
      const listing = await machineSource.list(directory, isExcluded, warn);
      for (const path of listing.values()) listed.add(path);
      return listing;
    },
  };
}

/** What is set up only once. */
function layoutOf({ network, faults, nodes }: Plan): unknown {
  const places = nodes.map(
    ({ name, description, server, publish, tab, waitFor, needs, after, restart }) => [
      ...[name, description.ip, server?.package, publish, tab, waitFor, needs, after, restart],
      // Named disks decide which profile is used.
      ...[description.disk, description.mounts.flatMap(({ disk }) => disk ?? [])],
    ],
  );
  return [network, faults, places];
}

/** Runs a cluster, and again each node that changes. Resolves when the signal is aborted. */
export async function watchCluster(
  options: RuntimeOptions & WatchOptions,
  runner: Runner,
  signal: AbortSignal,
): Promise<void> {
  let running: { cluster: RunningCluster; layout: unknown } | undefined;
  let versions: unknown[] = [];
  let written: string[] = [];
  const load: Target['load'] = async (inputs) => {
    const loaded = await runner.load(watchedSource(inputs));
    const { nodes } = loaded.plan;
    const layout = layoutOf(loaded.plan);
    if (running && !isDeepStrictEqual(layout, running.layout)) {
      throw new ToolError(
        'the cluster file has other nodes, addresses, disks, faults or start conditions now; run "backtab up" again',
      );
    }
    written = writableDirectories(nodes.flatMap(({ description }) => description.mounts));
    const next = nodes.map((node) => [node, watchArchives(node.description.mounts, inputs)]);
    return async () => {
      const names = nodes.flatMap(({ name }, at) =>
        isDeepStrictEqual(next[at], versions[at]) ? [] : name,
      );
      versions = next;
      if (running === undefined) {
        running = { cluster: await runner.start(loaded), layout };
      } else if (names.length === 0) {
        report('the programs and their files are unchanged');
      } else {
        report(`restarting ${names.join(', ')}`);
        await running.cluster.update(loaded, names);
      }
    };
  };
  const target = { build: shellBuild(options.build), written: () => written, load };
  await new WatchLoop(options, target, signal).run();
}
