import { spawn, type Node } from '../../../shim/src/index.ts';
import { hostOf } from './links.ts';

/** The port for clients. */
export const CLIENT_PORT = 6379;

/** The C++ client that the demo's first page runs, too. */
export const CLIENT_PROGRAM = new URL('programs/kv-client.wasm', document.baseURI);

/** A node answers earlier, if only that it does not know; who is silent for so long is gone, in ms. */
const LONGEST = 15_000;

/** Has a client say one thing to a node; returns the answer, or what went wrong. */
export async function runCommand(
  network: string,
  node: number,
  words: readonly string[],
  slowness: number,
): Promise<string> {
  const client = spawn({
    program: CLIENT_PROGRAM,
    args: [hostOf(node), String(CLIENT_PORT), ...words],
    network,
    carrier: 'auto',
  });
  const timer = setTimeout(() => client.kill(), LONGEST * slowness);
  const [output, errors] = await Promise.all([
    new Response(client.stdout).text(),
    new Response(client.stderr).text(),
  ]);
  clearTimeout(timer);
  // Why it could not start, if it could not.
  const { reason, message = '' } = await client.exited;
  if (reason === 'killed') return `Node ${node} did not reply. Try again.`;
  return (output + errors + message).trim();
}

/** The connection was lost: nobody knows what became of the last command. */
export class Lost extends Error {}

/** A client of one node of the cluster: an ordinary C++ program that is given its commands line by line. */
export class Session {
  readonly node: number;
  readonly #process: Node;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #output: ReadableStreamDefaultReader<string>;
  #rest = '';

  constructor(network: string, node: number) {
    this.node = node;
    this.#process = spawn({
      program: CLIENT_PROGRAM,
      args: [hostOf(node), String(CLIENT_PORT)],
      network,
      carrier: 'auto',
    });
    // `ask` reports a client that has lost its server.
    void this.#process.exited;
    void this.#process.stderr.pipeTo(new WritableStream()).catch(() => undefined);
    this.#input = this.#process.stdin.getWriter();
    this.#input.closed.catch(() => undefined);
    this.#output = this.#process.stdout.pipeThrough(new TextDecoderStream()).getReader();
  }

  /**
   * Sends a command whose answer is one line.
   *
   * @throws Lost when there is no answer in time, and the session is of no use any more
   */
  async ask(command: string, patienceMs: number): Promise<string> {
    let timer: number | undefined;
    try {
      // On a busy machine the client takes long to start, and so would each one that replaced it.
      await this.#process.started;
      const impatience = new Promise<undefined>((resolve) => {
        timer = window.setTimeout(resolve, patienceMs);
      });
      await this.#input.write(new TextEncoder().encode(`${command}\n`));
      while (!this.#rest.includes('\n')) {
        const next = await Promise.race([this.#output.read(), impatience]);
        if (next?.value === undefined) throw new Lost();
        this.#rest += next.value;
      }
      const end = this.#rest.indexOf('\n');
      const answer = this.#rest.slice(0, end);
      this.#rest = this.#rest.slice(end + 1);
      return answer;
    } catch {
      this.close();
      throw new Lost();
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.#process.kill();
  }
}
