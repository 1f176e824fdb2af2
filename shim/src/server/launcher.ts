import { optionsToValidate, withPlainOptions } from './binary-options.ts';
import type { FrozenDisk } from '../disk/frozen/format.ts';
import { ServerSlot, type Node, type SpawnOptions } from '../index.ts';
import { OWN_OPTIONS, specifierOf } from '../common/package-name.ts';
import { spawnClient } from './client-guards.ts';
import { withDownloads } from './downloads.ts';
import { rethrowWithCode } from './errors.ts';
import { diskOf } from './instance.ts';
import type { ServerOptions } from './options.ts';
import type { PromptSession } from './prompt.ts';
import { readKind } from './read-kind.ts';
import { validateOptions } from './read-options.ts';
import type { Kind } from './recipe.ts';
import { runInTerminal } from './run-in-terminal.ts';
import { runToEnd, type RunOptions, type RunResult } from './run.ts';
import type { Server } from './server.ts';
import { simNodeOf, type SimNode, type SimOptions } from './sim-node.ts';
import { preloadDisks, programOf, spawnWithAssets } from './spawn-options.ts';
import { startServer } from './start.ts';

/** Keeps out an `AbortController`, unless the package declares `signal`. Without that, its own may be a name or a number. */
interface CheckedSignal<Options extends ServerOptions> {
  readonly signal?: 0 extends 1 & Options['signal']
    ? AbortSignal | string | number | boolean | undefined
    : unknown;
}

/** The functions of one kind of server. A package exports the first three. They fail with a {@link ServerError}. */
export interface Launcher<Options extends ServerOptions> {
  /** Starts a server, and resolves when it is ready. If that fails, nothing is left running. */
  readonly start: (options?: Partial<Options> & CheckedSignal<Options>) => Promise<Server>;
  /** Throws for an invalid or unknown option, without starting anything. */
  readonly validate: (options: object) => void;
  /** Describes the server as a node for `simulation` of `backtab/sim`. */
  readonly simNode: (options?: Partial<SimOptions<Options>>) => Promise<SimNode>;
  /** Runs the program to its end, and resolves to its status and output. */
  readonly run: (options: RunOptions<Options>) => Promise<RunResult>;
  /** Runs the program to its end in the terminal of a `<backtab-prompt>`, for an interpreter. */
  readonly runInTerminal: (session: PromptSession, options: Options) => Promise<void>;
  /** Starts the program with the package's files and variables but without the recipe, for a client that it includes. */
  readonly spawn: (options: Omit<SpawnOptions, 'program' | 'shared' | 'signal'>) => Promise<Node>;
  /** Starts a server in a private network, shuts it down, and resolves to its disk for {@link Storage.install}. */
  readonly prepareDisk: (options: {
    readonly [Key in Exclude<keyof Options, 'from'>]?: Options[Key] | undefined;
  }) => Promise<FrozenDisk>;
}

/** Makes the functions of a server package. Nothing is read or started until one of them is called. */
export function defineServer<Options extends ServerOptions>(
  kind: Kind<Options>,
): Launcher<Options> {
  return launcherOf(readKind(kind));
}

function launcherOf<Options extends ServerOptions>(kind: Kind<Options>): Launcher<Options> {
  ServerSlot.define(
    specifierOf(kind.assets.name),
    (options) => programOf(kind, options),
    () => preloadDisks(kind.assets, false),
    (options) => [...Object.values(kind.assets.images ?? {}), ...(kind.imagesOf?.(options) ?? [])],
  );
  const { name } = kind.assets;
  const validate: Launcher<Options>['validate'] = (options) => {
    try {
      validateOptions(kind, optionsToValidate(name, options));
    } catch (error) {
      rethrowWithCode(error);
    }
  };
  return {
    start: (options = {}) =>
      withPlainOptions(name, options, (plain) => startServer(kind, plain)).catch(rethrowWithCode),
    validate: Object.assign(validate, { [OWN_OPTIONS]: Object.keys(kind.options) }),
    simNode: (options = {}) =>
      withPlainOptions(name, options, (plain) => withDownloads(() => simNodeOf(kind, plain))).catch(
        rethrowWithCode,
      ),
    run: (options) =>
      withPlainOptions(name, options, (plain) => runToEnd(kind, plain)).catch(rethrowWithCode),
    runInTerminal: (session, options) =>
      withPlainOptions(name, options, (plain) => runInTerminal(kind, session, plain)).catch(
        rethrowWithCode,
      ),
    spawn: (options) =>
      withPlainOptions(name, options, (plain) =>
        spawnClient(plain, () => withDownloads(() => spawnWithAssets(kind.assets, plain))),
      ).catch(rethrowWithCode),
    prepareDisk: (options) =>
      withPlainOptions(name, options, (plain) => diskOf(kind, plain)).catch(rethrowWithCode),
  };
}
