/** Loads the code of the option `shared`, which most pages do not need. */
import { inputBytes } from './streams.ts';
import { withBlobsRead } from './spawn-arguments.ts';
import { browserProblem } from '../abi/browser-problem.ts';
import { checkSignalName } from '../common/start-options.ts';
import { abortable } from '../host/abortable.ts';
import { importFailure } from '../hosting.ts';
import type * as sharing from '../sharing/index.ts';
import type { NodeSource } from '../sharing/node.ts';
import type { Runtime } from '../sharing/service.ts';
import { messageOf } from '../thrown.ts';
import { ownStore } from './disk-changes.ts';
import { launcher } from './launcher.ts';
import { readWindowSize, type SpawnOptions } from './options.ts';
import { platform } from './platform.ts';
import type { ExitStatus, Node } from './spawn.ts';
import { OR_RELOAD } from './reload-hint.ts';

/** Resolves to the module, and to the first argument of its functions. */
export async function loadSharing(
  signal?: AbortSignal,
): Promise<typeof sharing & { runtime: Runtime }> {
  launcher.check();
  const problem = platform.hasTabs ? browserProblem() : undefined;
  if (problem !== undefined) throw new Error(problem);
  const loading = import('../sharing/index.ts').catch(async (cause: unknown) => {
    const remedy = `serve the package's sharing.js next to its index.js, ${OR_RELOAD}`;
    throw await importFailure('the code of the option shared', remedy, cause);
  });
  return { ...(await abortable(loading, signal)), runtime: { platform, deleteDisk } };
}

async function deleteDisk(fullName: string): Promise<void> {
  const store = ownStore(fullName, true);
  await store.open();
  await store.delete();
}

/** Returns a handle of a shared program, before the code for that has loaded. */
export function spawnShared(options: SpawnOptions, source: NodeSource): Node {
  const killed = new AbortController();
  const node = loadSharing(killed.signal).then(async ({ shareNode, runtime }) =>
    shareNode(runtime, await withBlobsRead(options), source),
  );
  const later = (use: (handle: Awaited<typeof node>) => unknown): void =>
    void node.then(use, () => undefined);
  const output = (name: 'stdout' | 'stderr'): Node['stdout'] => {
    const { readable, writable } = new TransformStream<
      Uint8Array<ArrayBuffer>,
      Uint8Array<ArrayBuffer>
    >();
    node
      .then(
        (each) => each[name].pipeTo(writable),
        () => writable.close(),
      )
      .catch(() => undefined);
    return readable;
  };
  const input = node.then(({ stdin }) => stdin.getWriter());
  const started = node.then((each) => each.started);
  const exports = Promise.reject(
    new Error('a shared program has no exports to call; start it without the option shared'),
  );
  // `exited` has the same news, and most callers want no exports.
  void Promise.allSettled([input, started, exports]);
  const close = (): Promise<void> => input.then((writer) => writer.close()).catch(() => undefined);
  const failed = (error: unknown): ExitStatus => ({
    ...(killed.signal.aborted
      ? { status: 137, reason: 'killed' }
      : { status: 125, reason: 'error' }),
    message: messageOf(error),
    outputs: {},
  });
  return {
    stdin: new WritableStream({
      write: async (chunk) => (await input).write(await inputBytes(chunk)),
      close,
      abort: close,
    }),
    stdout: output('stdout'),
    stderr: output('stderr'),
    started,
    exports,
    exited: node.then(({ exited }) => exited, failed),
    kill(signal) {
      const name = checkSignalName(signal);
      if (name === 'SIGKILL') killed.abort(new Error('killed'));
      later((each) => each.kill(name));
    },
    resize(columns, rows) {
      readWindowSize('size', { columns, rows });
      later((each) => each.resize(columns, rows));
    },
    publish: async (port, where) => await (await node).publish(port, where),
  };
}
