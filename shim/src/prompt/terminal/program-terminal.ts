import type { ConsoleOptions, ExitStatus, Node } from '../../index.ts';
import { LineTerminal } from './line-terminal.ts';
import { TypeAhead } from './type-ahead.ts';

export { LineTerminal };

/** How long input waits for the first prompt of a program, which may never show one. */
const FIRST_PROMPT_MS = 2000;
/** A program is blocked after this many bytes, until they are on the screen. */
const BACKLOG_BYTES = 16_384;

/** The receiver of a terminal's input. */
export interface Input {
  /** Gets a line with its line feed, or keys in raw mode. */
  send(text: string): void;
  end(): void;
  interrupt(): void;
  resize?(columns: number, rows: number): void;
}

/** A terminal that is connected to one program after another. */
export class ProgramTerminal {
  readonly screen: LineTerminal;
  readonly #typeAhead = new TypeAhead((keys) => this.screen.type(keys));
  #input: Input | undefined;
  /** Where in standard output the kernel's terminal driver has taken over. */
  #rawOffset = Infinity;

  /** The first two parameters are those of {@link LineTerminal}. */
  constructor(element: HTMLElement, label: string, isInteractive = true) {
    const events = {
      onKeys: (keys: string) => this.#press(keys),
      onLine: (line: string) => this.#input?.send(`${line}\n`),
      onEndOfInput: () => this.closeInput(),
      onResize: (columns: number, rows: number) => this.#input?.resize?.(columns, rows),
    };
    this.screen = new LineTerminal(element, label, isInteractive ? events : undefined);
  }

  /** The option `console` for the node that is attached next. */
  get console(): ConsoleOptions {
    return {
      ...this.screen.size,
      enterRawMode: (offset) => {
        this.#rawOffset = offset;
        this.screen.setRaw((keys) => this.#input?.send(keys));
      },
    };
  }

  /** Types lines, each at its prompt. With `isFirst`, they precede those that wait for the program's start. */
  enter(text: string, isFirst = false): void {
    this.#typeAhead[isFirst ? 'unshift' : 'push'](`${text.replaceAll(/\r?\n/g, '\r')}\r`);
  }

  /** Drops the input that no program has got. */
  discardInput(): void {
    this.#typeAhead.clear();
  }

  closeInput(): void {
    this.#input?.end();
  }

  /** Shows output, and resolves when it is on the screen. */
  print(output: string | Uint8Array): Promise<void> {
    if (output.length > 0) this.#typeAhead.noteOutput([10, '\n'].includes(output.at(-1) ?? ''));
    return this.screen.write(output);
  }

  /** Gives the input to a program, at its first prompt or after `patienceMs`. */
  connect(input: Input, patienceMs: number): void {
    this.#input = input;
    this.#typeAhead.open(patienceMs);
  }

  disconnect(): void {
    this.#input = undefined;
    this.#typeAhead.close();
    // A killed editor has left its own screen and modes behind.
    if (this.#rawOffset !== Infinity) void this.screen.write('\x1b[?1047;1000l\x1b[!p');
    this.#rawOffset = Infinity;
    this.screen.setRaw(undefined);
    // Half a line must not become the start of the next program's input.
    this.screen.type('\x03');
  }

  /** Connects a node. Resolves when it has ended, and all its output is shown. */
  async attach(
    node: Node,
    options: { patienceMs?: number; onOutput?: (bytes: Uint8Array) => void } = {},
  ): Promise<ExitStatus> {
    // These fail once the program has ended, and `exited` says why.
    const ignore = (): void => undefined;
    const writer = node.stdin.getWriter();
    writer.closed.catch(ignore);
    const input: Input = {
      send: (text) => void writer.write(new TextEncoder().encode(text)).catch(ignore),
      end: () => void writer.close().catch(ignore),
      interrupt: () => node.kill('SIGINT'),
      resize: (columns, rows) => node.resize(columns, rows),
    };
    this.#input = input;
    node.started.then(() => this.connect(input, options.patienceMs ?? FIRST_PROMPT_MS), ignore);
    let [offset, backlog] = [0, 0];
    for await (const [stream, bytes] of interleave([node.stdout, node.stderr])) {
      // backtab's own messages do not pass through a kernel's terminal driver.
      const isRaw = stream === node.stdout && offset >= this.#rawOffset;
      if (stream === node.stdout) offset += bytes.length;
      const shown = this.print(isRaw ? bytes : withCarriageReturns(bytes));
      backlog += bytes.length;
      void shown.then(() => (backlog -= bytes.length));
      options.onOutput?.(bytes);
      if (backlog > BACKLOG_BYTES) await shown;
    }
    this.disconnect();
    await this.screen.write('');
    return await node.exited;
  }

  /** Shows a note of the page, such as how a program has ended. */
  note(text: string): Promise<void> {
    return this.screen.write(`\n\x1b[2m[${text}]\x1b[0m\n`);
  }

  #press(keys: string): void {
    const isRaw = this.#rawOffset !== Infinity;
    if (keys === '\x03') {
      this.discardInput();
      // In a line, Ctrl-C only drops that line.
      if (!isRaw && !this.screen.hasUnsentLine) this.#input?.interrupt();
    }
    if (isRaw) this.screen.type(keys);
    else this.#typeAhead.push(keys, true);
  }
}

/**
 * Yields the chunks of streams as they arrive. After a pause it continues with the same stream, so that a prompt
 * on standard error does not overtake a long result.
 */
async function* interleave(
  streams: readonly ReadableStream<Uint8Array>[],
): AsyncGenerator<[ReadableStream<Uint8Array>, Uint8Array]> {
  const next = (stream: ReadableStream<Uint8Array>, reader = stream.getReader()) =>
    void reader.read().then(({ value }) => {
      arrived.push({ stream, reader, value });
      wake();
    });
  const arrived: {
    stream: ReadableStream<Uint8Array>;
    reader: ReadableStreamDefaultReader<Uint8Array>;
    value: Uint8Array | undefined;
  }[] = [];
  let wake = (): void => undefined;
  for (const stream of streams) next(stream);
  for (let open = streams.length; open > 0;) {
    if (arrived.length === 0) await new Promise<void>((resolve) => (wake = resolve));
    const chunk = arrived.shift();
    if (chunk?.value === undefined) open--;
    else {
      next(chunk.stream, chunk.reader);
      yield [chunk.stream, chunk.value];
      arrived.sort((a, b) => +(b.stream === chunk.stream) - +(a.stream === chunk.stream));
    }
  }
}

/** Ends lines with "\r\n", which the terminal does not do by itself once it is in raw mode. */
function withCarriageReturns(bytes: Uint8Array): Uint8Array {
  const result = new Uint8Array(2 * bytes.length);
  let size = 0;
  for (const byte of bytes) {
    if (byte === 10) result[size++] = 13;
    result[size++] = byte;
  }
  return result.subarray(0, size);
}

/** How a node ended, in a few words. */
export function describeExit(exit: ExitStatus): string {
  switch (exit.reason) {
    case 'exit':
      return `exited with status ${exit.status}`;
    case 'killed':
      return exit.message === undefined || exit.message === 'killed'
        ? 'killed'
        : `killed: ${exit.message}`;
    case 'trap':
      return 'crashed';
    case 'error':
      return 'failed to start';
  }
}
