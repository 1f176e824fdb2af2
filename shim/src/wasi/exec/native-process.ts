/**
 * The process of a node that has executed a native program. The shim cannot start such a program: the
 * build runner does, and uses this to connect it to the node (docs/internals/build-runner.md).
 */
import { WitError } from '../../abi/errors.ts';
import { inputPeeker, type Peeked } from './input-peeker.ts';
import { checked, halves, OpenFile } from './open-file.ts';
import { PATH_SIZE, readStrings, workingDirectory, type Strings } from './process-state.ts';
import { pollEvents, type SystemCalls } from './system-calls.ts';

const [AT_FDCWD, AT_EMPTY_PATH, SEEK_SET, SEEK_CUR, PIPE_BUF] = [-100, 0x1000, 0, 1, 4096];
const [SIG_BLOCK, SIG_UNBLOCK, SIGPIPE, SIGSET_SIZE, SIGINFO_SIZE] = [0, 1, 13, 8, 128];
const [SIG_IGN, SIGKILL, F_GETFL, O_ACCMODE, O_WRONLY, O_APPEND] = [1, 9, 3, 3, 1, 0x400];
const [S_IFMT, S_IFIFO, S_IFCHR, S_IFREG] = [0xf000, 0x1000, 0x2000, 0x8000];

/** The kernel's `StreamFile::Stat`: a terminal has the first inode, and the three streams the next. */
const nodeStreams = { device: 24, terminalInode: 1n } as const;

/** The ID of a node's first process, and of its group and session. */
const FIRST_PROCESS = 42;

/** SIGRTMAX, which tells the process of its parent's end. */
const [PR_SET_PDEATHSIG, ORPHAN_SIGNAL] = [1, 64];

/** What a standard stream of the process is. */
export type NativeStream =
  | { readonly kind: 'closed' | 'null' | 'terminal' | 'same-as-stdout' | 'other' }
  /** One of the node's own standard streams. */
  | { readonly kind: 'inherited'; readonly number: number }
  /** An output file with `O_APPEND`. Any other could overwrite what the node writes meanwhile. */
  | { readonly kind: 'appended'; readonly path: Uint8Array }
  /** Only for standard input. */
  | { readonly kind: 'file'; readonly path: Uint8Array; readonly offset: number };

/** What the process has asked to run. */
export interface NativeCommand extends Strings {
  readonly path: Uint8Array;
  readonly cwd: Uint8Array;
  readonly umask: number;
  /** Bit n - 1 stands for signal n. */
  readonly ignoredSignals: number;
  /** Whether the process has left the program's process group. */
  readonly hasOwnGroup: boolean;
  readonly streams: readonly NativeStream[];
}

/** The operations of such a process. None settles once it has ended. */
export interface NativeProcess {
  /** Must come first. From then on, signals wait for `nextSignal`. */
  describe(): Promise<NativeCommand>;
  nextSignal(): Promise<number>;
  /** Waits for standard input. Resolves with no bytes at its end. */
  peek(): Promise<Peeked>;
  /** Consumes bytes that `peek` has left in place. */
  skip(count: number): Promise<void>;
  /** Sets the offset of standard input. */
  seek(offset: number): Promise<unknown>;
  /** Resolves with false if the output has lost its reader. */
  write(fd: number, bytes: Uint8Array): Promise<boolean>;
  /** Resolves when an output has lost its reader, or is closed. */
  hungUp(fd: number): Promise<void>;
  close(fd: number): Promise<unknown>;
  /** Ends the process with a status in the form of `waitpid`. */
  end(status: number): Promise<unknown>;
}

/** Each operation polls first, because a call that blocks would stop the others. */
export function nativeProcess(calls: SystemCalls): NativeProcess {
  let signals = -1;
  let isDetached = false;
  const input = inputPeeker(calls);
  // Before any new descriptor, which could take the number of a closed stream.
  const describing = describeStreams(calls);
  // This cannot wait for the runner, since the program may have exited already.
  void describing.then(async ([stream]) => {
    isDetached = stream?.kind === 'other' && (await detachAfterProgram(calls));
  });
  return {
    async describe() {
      const set = new Uint32Array([~0, ~0]);
      await calls.call('rt_sigprocmask', SIG_BLOCK, new Uint8Array(set.buffer), 0, SIGSET_SIZE);
      const streams = await describing;
      // The native program gets a SIGPIPE of its own.
      set[0] = ~(1 << (SIGPIPE - 1));
      set[1] = ~(1 << (ORPHAN_SIGNAL - 33));
      signals = checked(await calls.call('signalfd4', -1, new Uint8Array(set.buffer), SIGSET_SIZE));
      return {
        ...(await readStrings(calls)),
        path: await readLink(calls, '/proc/self/exe'),
        cwd: await workingDirectory(calls),
        umask: await calls.call('umask', 0),
        ignoredSignals: await ignoredSignals(calls),
        hasOwnGroup: (await calls.call('getpgid', 0)) !== FIRST_PROCESS,
        streams,
      };
    },
    nextSignal: () => readSignal(calls, signals),
    peek: () => input.peek().catch(explain),
    skip: (count) => input.skip(count).catch(explain),
    seek: (offset) =>
      calls.call('_llseek', 0, ...halves(offset).toReversed(), { output: 8 }, SEEK_SET),
    async write(fd, bytes) {
      for (let done = 0; done < bytes.length;) {
        await calls.poll(fd, pollEvents.out);
        const part = bytes.subarray(done, done + PIPE_BUF);
        try {
          done += await new OpenFile(calls, fd).write(part, 'position');
        } catch (error) {
          return error instanceof WitError && error.payload === 'pipe' ? false : explain(error);
        }
      }
      return true;
    },
    hungUp: (fd) => calls.poll(fd, 0),
    close: (fd) => calls.call('close', fd),
    async end(status) {
      if (isDetached) return await endDetached(calls);
      const signal = status & 0x7f;
      if (signal === 0) return await calls.call('exit_group', status >> 8);
      // An action of zeros is the default, for a signal that was ignored before `exec`.
      await calls.call('set_signal_action', signal, new Uint8Array(20), 0, SIGSET_SIZE);
      await calls.call('kill', await calls.call('getpid'), signal);
      const set = new Uint8Array(BigUint64Array.of(1n << BigInt(signal - 1)).buffer);
      return await calls.call('rt_sigprocmask', SIG_UNBLOCK, set, 0, SIGSET_SIZE);
    },
  };
}

async function readSignal(calls: SystemCalls, signalfd: number): Promise<number> {
  await calls.poll(signalfd, pollEvents.in);
  return (await new OpenFile(calls, signalfd).read(SIGINFO_SIZE, 'position'))[0] ?? 0;
}

function explain(error: unknown): never {
  throw error instanceof WitError ? new Error(String(error.payload).replaceAll('-', ' ')) : error;
}

/**
 * Lets a command finish the input that a program has left it, as after `popen` without `pclose`: a node
 * whose program has succeeded waits for processes of other sessions.
 *
 * @returns whether the process has left the session
 */
async function detachAfterProgram(calls: SystemCalls): Promise<boolean> {
  if ((await identify(calls, 0))?.type !== S_IFIFO) return false;
  if ((await calls.call('getsid', 0)) !== FIRST_PROCESS) return false;
  await calls.poll(0, 0);
  const set = new Uint8Array(BigUint64Array.of(1n << BigInt(ORPHAN_SIGNAL - 1)).buffer);
  await calls.call('rt_sigprocmask', SIG_BLOCK, set, 0, SIGSET_SIZE);
  const signals = await calls.call('signalfd4', -1, set, SIGSET_SIZE);
  await calls.call('prctl', PR_SET_PDEATHSIG, ORPHAN_SIGNAL);
  while (signals >= 0 && (await calls.call('getppid')) === FIRST_PROCESS)
    await readSignal(calls, signals);
  return (await calls.call('kill', FIRST_PROCESS, 0)) < 0 && (await calls.call('setsid')) >= 0;
}

/** The node now waits for all processes, and takes the status of the last. */
async function endDetached(calls: SystemCalls): Promise<unknown> {
  // A zombie whose parent is in another group could stay forever.
  for (let round = 0; round < 1000; round++) {
    if ((await calls.call('kill', -FIRST_PROCESS, SIGKILL)) < 0) break;
    await calls.call('sched_yield');
  }
  return await calls.call('exit_group', 0);
}

async function ignoredSignals(calls: SystemCalls): Promise<number> {
  const bits = Array.from({ length: 31 }, (_, bit) =>
    calls.callWith(
      (result, memory, action) =>
        result === 0 && new DataView(memory.buffer).getUint32(action, true) === SIG_IGN
          ? 1 << bit
          : 0,
      ...['set_signal_action', bit + 1, 0, { output: 20 }, SIGSET_SIZE],
    ),
  );
  return (await Promise.all(bits)).reduce((set, bit) => set | bit);
}

async function describeStreams(calls: SystemCalls): Promise<NativeStream[]> {
  const files = await Promise.all([0, 1, 2].map((fd) => identify(calls, fd)));
  return await Promise.all(
    files.map(async (file, fd): Promise<NativeStream> => {
      if (file === undefined) return { kind: 'closed' };
      const { type, device, inode } = file;
      if (device === nodeStreams.device) {
        const number = Number(inode - nodeStreams.terminalInode) - 1;
        if (type === S_IFCHR && inode === nodeStreams.terminalInode) return { kind: 'terminal' };
        if (type === S_IFIFO && number >= 0 && number < 3) return { kind: 'inherited', number };
      }
      if (fd === 2 && device === files[1]?.device && inode === files[1].inode) {
        return { kind: 'same-as-stdout' };
      }
      return type === S_IFREG || type === S_IFCHR
        ? await describeFile(calls, fd)
        : { kind: 'other' };
    }),
  );
}

async function describeFile(calls: SystemCalls, fd: number): Promise<NativeStream> {
  const path = await readLink(calls, `/proc/self/fd/${fd}`);
  const name = new TextDecoder().decode(path);
  if (name === '/dev/null') return { kind: 'null' };
  const isOnlyInNode = /^\/(dev|proc|sys)\/| \(deleted\)$/.test(name);
  if (isOnlyInNode) return { kind: 'other' };
  if (fd !== 0) {
    const mode = (await calls.call('fcntl64', fd, F_GETFL)) & (O_ACCMODE | O_APPEND);
    return mode === (O_WRONLY | O_APPEND) ? { kind: 'appended', path } : { kind: 'other' };
  }
  const offset = await calls.callWith(
    (_, memory, buffer) => Number(new DataView(memory.buffer).getBigInt64(buffer, true)),
    ...['_llseek', 0, 0, 0, { output: 8 }, SEEK_CUR],
  );
  return { kind: 'file', path, offset };
}

/** Resolves with undefined for a closed descriptor. */
function identify(
  calls: SystemCalls,
  fd: number,
): Promise<{ type: number; device: number; inode: bigint } | undefined> {
  return calls.callWith(
    (result, memory, buffer) => {
      if (result < 0) return undefined;
      // struct statx
      const status = new DataView(memory.buffer, buffer);
      return {
        type: status.getUint16(28, true) & S_IFMT,
        device: status.getUint32(136, true) * 256 + status.getUint32(140, true),
        inode: status.getBigUint64(32, true),
      };
    },
    ...['statx', fd, '', AT_EMPTY_PATH, 0, { output: 256 }],
  );
}

function readLink(calls: SystemCalls, path: string): Promise<Uint8Array> {
  return calls.callWith(
    (length, memory, buffer) => memory.slice(buffer, buffer + Math.max(length, 0)),
    ...['readlinkat', AT_FDCWD, path, { output: PATH_SIZE }, PATH_SIZE],
  );
}
