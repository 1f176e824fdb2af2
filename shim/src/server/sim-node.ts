/** Describes a server as a node for `backtab/sim`. Nothing runs here, so the result is the same each time. */
import { placeKeys } from '../common/option-keys.ts';
import { frozenDisks } from '../index.ts';
import { JsonValue } from '../json.ts';
import { withCode } from './errors.ts';
import { combine, inheritedFrom } from './inheritance.ts';
import type { ServerOptions } from './options.ts';
import { checkOptions } from './read-options.ts';
import type { Kind } from './recipe.ts';
import { openSnapshot } from './snapshot.ts';
import { packageMounts, spawnOptionsOf, storageOf } from './spawn-options.ts';
import { readAll } from './streams.ts';

/** The options of all servers that also apply in a simulation. */
const keptKeys = [...placeKeys, 'from', 'port', 'args', 'files'] as const;

/** A server's options, without those about its storage and about the world outside the simulation. */
export type SimOptions<Options> = Omit<
  Options,
  Exclude<keyof ServerOptions, (typeof keptKeys)[number]>
>;

/** An element of the option `nodes` of `simulation`. */
export interface SimNode extends Pick<ServerOptions, 'ip' | 'domain' | 'clusterSite' | 'policy'> {
  /** The host name. The default is the package's name without its scope. */
  readonly name: string;
  /** The program. */
  readonly program: URL | Uint8Array;
  /** The program's name in its arguments. */
  readonly argv0: string;
  /** The working directory. */
  readonly cwd?: string;
  /** The command-line arguments. */
  readonly args: readonly string[];
  /** The environment variables. */
  readonly env: Readonly<Record<string, string>>;
  /** The package's temporary directories and images. */
  readonly mounts: readonly { readonly path: string; readonly archive?: string }[];
  /** Tar archives of the prepared data, by directory. */
  readonly unpack: Readonly<Record<string, Uint8Array>>;
  /** The files to write, by absolute path. */
  readonly files: Readonly<Record<string, Uint8Array>>;
  /** How other nodes reach it, and what it prints when it is ready. */
  readonly server: {
    readonly url: string;
    readonly port: number;
    readonly readyOutput?: string | undefined;
  };
}

/**
 * Returns the node of a server that is configured as it would be on a named disk.
 *
 * @throws TypeError that names an option that is invalid, or that cannot be deterministic.
 */
export async function simNodeOf<Options extends ServerOptions>(
  kind: Kind<Options>,
  given: object,
): Promise<SimNode> {
  const { assets } = kind;
  const members = new JsonValue(given, ['options']).entries();
  const known: readonly string[] = [...keptKeys, ...Object.keys(kind.options)];
  for (const [key, value] of members.filter(([, { raw }]) => raw !== undefined)) {
    if (kind.setUpKeys?.some((each) => each === key)) {
      const remedy =
        key === 'from'
          ? 'let the workload write the data'
          : 'start a server with it, and give its saved snapshot as the option from';
      throw withCode(
        'ERR_NEEDS_RUNNING_SERVER',
        value.error(`this needs a running server, so it cannot be deterministic; ${remedy}`),
      );
    }
    if (!known.includes(key))
      throw value.error(`a simulated server has no such option (known: ${known.join(', ')})`);
  }
  const from = members.find(([key]) => key === 'from')?.[1].raw;
  const snapshot =
    from === undefined ? undefined : await openSnapshot(assets, from, ['options', 'from']);
  const origin = snapshot && checkOptions(inheritedFrom(kind, snapshot), kind);
  const options = checkOptions(origin ? combine(kind, origin, given) : given, kind);
  const storage = await storageOf(assets, options, snapshot?.disk);
  storage.isRestored = snapshot !== undefined;
  storage.simulate();
  const recipe = await kind.recipe(options, storage, origin);
  const {
    argv0 = '',
    args = [],
    env = {},
    files = {},
  } = await spawnOptionsOf(assets, recipe, options);
  const unpack: Record<string, Uint8Array> = {};
  // In the order of their paths, since they are loaded in any order.
  for (const [path, disk] of Object.entries(storage.frozen).sort(([a], [b]) => (a < b ? -1 : 1)))
    unpack[path] = await readAll(await frozenDisks.view(disk).export('/'));
  const { name = assets.name.replace(/.*\//, ''), ip, domain, clusterSite, policy } = options;
  const { port = 0, readyOutput, program = assets.program, cwd } = recipe;
  return {
    server: { url: port === 0 ? '' : recipe.url(`${name}:${port}`), port, readyOutput },
    ...{ name, program, argv0, args, env, unpack, files, ...(cwd !== undefined && { cwd }) },
    ...{ ...(ip && { ip }), ...(domain && { domain }), ...(policy && { policy }) },
    ...(clusterSite && { clusterSite }),
    mounts: packageMounts(assets, recipe.images).map(({ path, archive }) => ({
      path,
      ...(archive && { archive }),
    })),
  };
}
