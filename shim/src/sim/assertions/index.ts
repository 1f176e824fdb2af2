/** Takes the assertions of programs, from a file that no fault can reach. */
import { Trap } from '../../abi/errors.ts';
import { DescriptorFlags, type Descriptor } from '../../generated/filesystem.ts';
import { openDevices } from '../../wasi/filesystem/devices.ts';
import type { Volume } from '../../worker/mounts.ts';
import { MOST_INSTANCES } from '../evidence/index.ts';
import type { Life, Model, OpenFile, SimRun } from '../model.ts';
import { judge } from './assertion.ts';
import { unflushedStreams, type KnownPrograms } from './file-streams.ts';
import { LineReader, type LineListener } from './lines.ts';

const DIRECTORY = '/dev/antithesis';
const FILE = 'sdk.jsonl';

/** Tells the file from those of the node's other mounts. */
const MOUNT_ID = 0xffff;

/** Gives each node the file, and the variables that name it. */
export function assertionsModel(run: SimRun): Model {
  const files = new Map<Life, AssertionFile>();
  const end = (life: Life): void => {
    if (files.get(life)?.readUnflushed()) {
      run.noteUntested(
        `assertions that ${life.node.name} may have left in a buffer: it ended with ${FILE} open; flush each line`,
      );
    }
    files.delete(life);
  };
  return {
    start(life) {
      const file = new AssertionFile(life);
      files.set(life, file);
      life.env['ANTITHESIS_OUTPUT_DIR'] = DIRECTORY;
      life.env['ANTITHESIS_SDK_LOCAL_OUTPUT'] = `${DIRECTORY}/${FILE}`;
      life.mounts.push({ path: DIRECTORY, volume: file.directory });
    },
    instantiated: (life, exports) => files.get(life)?.watch(exports),
    unwound: (life) => files.get(life)?.readUnflushed(),
    end,
    finish() {
      for (const life of files.keys()) end(life);
    },
  };
}

/** The file of one life. */
class AssertionFile {
  readonly directory: Volume = {
    openRoot: () => this.#counted(this.#openRoot()),
    targetOf: () => undefined,
    write(path) {
      throw new Error(`${DIRECTORY}${path} belongs to the simulator; put the file elsewhere`);
    },
    read: () => [],
    close: () => undefined,
  };
  readonly #life: Life;
  readonly #instances: WebAssembly.Exports[] = [];
  /** Undefined until the file is opened. */
  #reader: LineReader | undefined;
  #descriptors = 0;

  constructor(life: Life) {
    this.#life = life;
  }

  watch(exports: WebAssembly.Exports): void {
    if (this.#instances.push(exports) > MOST_INSTANCES) this.#instances.splice(2, 1);
  }

  /** Judges the lines in file streams. Returns whether a buffer of another kind is likely. */
  readUnflushed(): boolean {
    const [reader, { node }] = [this.#reader, this.#life];
    if (reader === undefined || reader.isOfSdk || node.run.setup.rules < 2) return false;
    const known = node.run.learned('file streams', (): KnownPrograms => new Map());
    const streams = this.#instances.flatMap((exports) => unflushedStreams(exports, known));
    // A kill can cut a line.
    const listener: LineListener = {
      assertion: (each) => judge(node, each),
      problem: () => undefined,
    };
    for (const bytes of streams) reader.fork(listener).write(bytes);
    return streams.length === 0 && this.#descriptors > 0 && !reader.isLineByLine;
  }

  /** @param takeExtra - gets what is written to the life's extra file */
  #openRoot(takeExtra: OpenFile['take'] = () => undefined): Descriptor {
    const { host, extraFile } = this.#life;
    return openDevices(host, MOUNT_ID, [
      { name: FILE, fill: undefined, take: (bytes) => this.#reader?.write(bytes) },
      ...(extraFile ? [{ name: extraFile.name, fill: undefined, take: takeExtra }] : []),
    ]);
  }

  /** Undefined if the path names another file than the extra one. */
  #openExtra(...args: Parameters<Descriptor['openAt']>): Descriptor | undefined {
    const [{ extraFile }, [, path, , flags]] = [this.#life, args];
    if (path.replace(/.*\//, '') !== extraFile?.name) return undefined;
    // cast: a device opens immediately.
    const descriptor = this.#openRoot((bytes) => file?.take(bytes)).openAt(...args) as Descriptor;
    const file = (flags & DescriptorFlags.write) === 0 ? undefined : extraFile.open();
    return Object.assign(descriptor, { [Symbol.dispose]: () => file?.close() });
  }

  /** Counts the open descriptors of the file, among this one and those that it opens. */
  #counted(descriptor: Descriptor): Descriptor {
    const openAt = descriptor.openAt.bind(descriptor);
    const count = descriptor.getType() === 'directory' ? 0 : 1;
    this.#descriptors += count;
    if (count > 0) this.#reader ??= this.#createReader();
    return Object.assign(descriptor, {
      openAt: (...args: Parameters<typeof openAt>) =>
        // cast: a device opens immediately.
        this.#openExtra(...args) ?? this.#counted(openAt(...args) as Descriptor),
      [Symbol.dispose]: () => (this.#descriptors -= count),
    });
  }

  #createReader(): LineReader {
    const { node } = this.#life;
    return new LineReader({
      assertion(assertion) {
        const { hit, type, condition, message } = assertion;
        const outcome = type === 'reachability' ? 'reached' : `${type}, is ${condition}`;
        if (hit) node.record('assertion', `${message}: ${outcome}`);
        // The trap stops the threads here, so that the report has their stacks at this moment.
        if (!judge(node, assertion)) throw new Trap('an assertion has failed');
      },
      problem: (text) => node.run.fail(node, text),
    });
  }
}
