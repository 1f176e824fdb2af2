/**
 * The process of a node that has executed a native program. The shim cannot start such a program: the
 * build runner does, and uses this to connect it to the node (docs/internals/build-runner.md).
 */
import { checked, halves, OpenFile } from './open-file.ts';
import { PATH_SIZE, readStrings, workingDirectory, type Strings } from './process-state.ts';
import { TRANSFER_SIZE } from './stand-in.ts';
import { pollEvents, type SystemCalls } from './system-calls.ts';

const [AT_FDCWD, AT_EMPTY_PATH, SEEK_SET, SEEK_CUR, PIPE_BUF] = [-100, 0x1000, 0, 1, 4096];
const [SIG_BLOCK, SIG_UNBLOCK, SIGPIPE, SIGSET_SIZE, SIGINFO_SIZE] = [0, 1, 13, 8, 128];
const [S_IFMT, S_IFIFO, S_IFCHR, S_IFREG] = [0xf000, 0x1000, 0x2000, 0x8000];

/** The kernel's `StreamFile::Stat`: a terminal has the first inode, and the three streams the next. */
const nodeStreams = { device: 24, terminalInode: 1n } as const;

/** What a standard stream of the process is. */
export type NativeStream =
  | { readonly kind: 'closed' | 'terminal' | 'same-as-stdout' | 'other' }
  /** One of the node's own standard streams. */
  | { readonly kind: 'inherited'; readonly number: number }
  /** Only for standard input. Output could overwrite what the node writes meanwhile. */
  | { readonly kind: 'file'; readonly path: Uint8Array; readonly offset: number };

/** What the process has asked to run. */
export interface NativeCommand extends Strings {
  readonly path: Uint8Array;
  readonly cwd: Uint8Array;
  readonly umask: number;
  readonly streams: readonly NativeStream[];
}

/** The operations of such a process. None settles once it has ended. */
export interface NativeProcess {
  /** Must come first. From then on, signals wait for `nextSignal`. */
  describe(): Promise<NativeCommand>;
  nextSignal(): Promise<number>;
  /** Reads standard input. Resolves with no bytes at its end. */
  read(): Promise<Uint8Array>;
  /** Sets the offset of standard input. */
  seek(offset: number): Promise<unknown>;
  write(fd: number, bytes: Uint8Array): Promise<void>;
  /** Resolves when an output has lost its reader, or is closed. */
  hungUp(fd: number): Promise<void>;
  close(fd: number): Promise<unknown>;
  /** Ends the process with a status in the form of `waitpid`. */
  end(status: number): Promise<unknown>;
}

/** Each operation polls first, because a call that blocks would stop the others. */
export function nativeProcess(calls: SystemCalls): NativeProcess {
  let signals = -1;
  const read = async (fd: number, size: number): Promise<Uint8Array> => {
    await calls.poll(fd, pollEvents.in);
    return await new OpenFile(calls, fd).read(size, 'position');
  };
  return {
    async describe() {
      const set = new Uint32Array([~0, ~0]);
      await calls.call('rt_sigprocmask', SIG_BLOCK, new Uint8Array(set.buffer), 0, SIGSET_SIZE);
      // Before the signalfd, which could take the number of a closed stream.
      const streams = await describeStreams(calls);
      // The native program gets a SIGPIPE of its own.
      set[0] = ~(1 << (SIGPIPE - 1));
      signals = checked(await calls.call('signalfd4', -1, new Uint8Array(set.buffer), SIGSET_SIZE));
      return {
        ...(await readStrings(calls)),
        path: await readLink(calls, '/proc/self/exe'),
        cwd: await workingDirectory(calls),
        umask: await calls.call('umask', 0),
        streams,
      };
    },
    nextSignal: async () => (await read(signals, SIGINFO_SIZE))[0] ?? 0,
    read: () => read(0, TRANSFER_SIZE),
    seek: (offset) =>
      calls.call('_llseek', 0, ...halves(offset).toReversed(), { output: 8 }, SEEK_SET),
    async write(fd, bytes) {
      for (let done = 0; done < bytes.length;) {
        await calls.poll(fd, pollEvents.out);
        const part = bytes.subarray(done, done + PIPE_BUF);
        done += await new OpenFile(calls, fd).write(part, 'position');
      }
    },
    hungUp: (fd) => calls.poll(fd, 0),
    close: (fd) => calls.call('close', fd),
    async end(status) {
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
      return fd === 0 && type === S_IFREG ? await describeInputFile(calls) : { kind: 'other' };
    }),
  );
}

async function describeInputFile(calls: SystemCalls): Promise<NativeStream> {
  const path = await readLink(calls, '/proc/self/fd/0');
  const isOnlyInNode = /^\/(dev|proc|sys)\/| \(deleted\)$/.test(new TextDecoder().decode(path));
  if (isOnlyInNode) return { kind: 'other' };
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
