/** Runs a package's program to its end, for interpreters and other tools that need not listen. */
import type { ExitStatus, Node } from '../index.ts';
import { JsonValue, list, string } from '../json.ts';
import { startFields } from '../common/start-options.ts';
import { DirectoryLocks } from './directory-locks.ts';
import { withCode } from './errors.ts';
import { Loading } from './loading.ts';
import { DEFAULT_TIMEOUT_MS, type ServerOptions } from './options.ts';
import { firstStart } from './plan.ts';
import { textOrBytes } from './read-options.ts';
import type { Kind } from './recipe.ts';
import { openSnapshot } from './snapshot.ts';
import { bytesOf } from './text.ts';
import { realClock } from './timers.ts';

/** The options of `run`: those of `start`, without a port, and with these. */
export type RunOptions<Options> = Omit<Options, 'port' | 'publish' | 'timeoutMs' | 'signal'> & {
  /** The program's standard input. By default it is empty. */
  readonly stdin?: string | Uint8Array;
  /** The absolute paths of files and directories to return in the result. */
  readonly outputs?: readonly string[];
  /** Aborting it kills the program, and rejects the promise with the signal's reason. */
  readonly signal?: AbortSignal;
  /** How long the program may run, in milliseconds. By default there is no limit. */
  readonly timeoutMs?: number;
};

/** How a program has ended, and what it has printed. */
export interface RunResult extends ExitStatus {
  /** All of its standard output, decoded as UTF-8. */
  readonly stdout: string;
  /** All of its standard error, decoded as UTF-8. */
  readonly stderr: string;
}

/** Resolves when the program has ended, whatever its status is. */
export async function runToEnd<Options extends ServerOptions>(
  kind: Kind<Options>,
  given: RunOptions<Options>,
): Promise<RunResult> {
  const locks = new DirectoryLocks();
  return await runWith(locks, kind, given).finally(() => locks.release());
}

async function runWith<Options extends ServerOptions>(
  locks: DirectoryLocks,
  kind: Kind<Options>,
  given: RunOptions<Options>,
): Promise<RunResult> {
  const value = new JsonValue(given, ['options']);
  for (const [key, member] of value.entries()) {
    const isForServers = ['port', 'publish', 'shared'].includes(key) && !(key in kind.options);
    if (isForServers && member.raw !== undefined)
      throw member.error('run waits for the end of the program; use start for a server');
  }
  const { stdin = '', outputs = [], signal, ...others } = given;
  textOrBytes(value.below('stdin', stdin));
  list(string)(value.below('outputs', outputs));
  startFields.signal(value.below('signal', signal));
  const from: unknown = 'from' in others ? others.from : undefined;
  // The option limits the program, and may be far shorter than loading it takes.
  const limit = { timeoutMs: Math.max(others.timeoutMs ?? Infinity, DEFAULT_TIMEOUT_MS) };
  const { options, plan, slot } = await new Loading(kind.assets, limit).run((loading) => {
    const opening =
      from === undefined ? undefined : openSnapshot(kind.assets, from, ['options', 'from']);
    return firstStart(kind, others, { locks, loading }, opening);
  }, signal);
  const { log, timeoutMs } = options;
  const spawnOptions = { ...plan.spawnOptions, outputs };
  signal?.throwIfAborted();
  const node = slot.spawn(spawnOptions, plan.storage.frozen, 0, plan.recipe.keepsCheckpoints);
  const kill = (): void => node.kill();
  signal?.addEventListener('abort', kill);
  const late = new AbortController();
  late.signal.addEventListener('abort', kill);
  const endTimer =
    timeoutMs === undefined ? undefined : realClock.after(timeoutMs, () => late.abort());
  try {
    feed(node, bytesOf(stdin));
    const [exit, stdout, stderr] = await Promise.all([
      node.exited,
      collect(node.stdout, log),
      collect(node.stderr, log, plan.storage.warnings),
    ]);
    signal?.throwIfAborted();
    if (exit.reason === 'killed' && late.signal.aborted) {
      const message = `${plan.recipe.title} did not finish within ${timeoutMs} ms, and was killed; check the option timeoutMs`;
      throw Object.assign(new Error(message), { code: 'ETIMEDOUT', stdout, stderr });
    }
    if (exit.reason === 'error') {
      const error = new Error(`${plan.recipe.title} could not run: ${exit.message}`);
      throw Object.assign(withCode('ERR_SERVER_START', error), exit.code && { code: exit.code });
    }
    return { ...exit, stdout, stderr };
  } finally {
    endTimer?.();
    signal?.removeEventListener('abort', kill);
    await slot.close();
  }
}

function feed({ stdin }: Node, bytes: Uint8Array): void {
  const writer = stdin.getWriter();
  // The program need not read its input.
  if (bytes.length > 0) writer.write(bytes).catch(() => undefined);
  writer.close().catch(() => undefined);
}

async function collect(
  stream: Node['stdout'],
  log: ServerOptions['log'],
  first = '',
): Promise<string> {
  const [reader, decoder] = [stream.getReader(), new TextDecoder('utf-8', { ignoreBOM: true })];
  let all = first;
  if (first !== '') queueMicrotask(() => log?.(first));
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    const text = decoder.decode(read.value, { stream: true });
    all += text;
    // An exception of the user's function must not end the reading.
    queueMicrotask(() => log?.(text));
  }
  return all + decoder.decode();
}
