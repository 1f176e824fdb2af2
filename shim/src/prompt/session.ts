/** Runs what an element names. A page loads this module, with the terminal and the runtime, at the first start. */
import { browserProblem, spawn, type ExitStatus, type Node, type SpawnOptions } from '../index.ts';
import type { PromptSession, Server } from '../server/index.ts';
import { importPackage, type PromptPackage } from './packages.ts';
import type { Settings } from './settings.ts';
import { socketPrompt } from './socket-prompt.ts';
import { describeExit, ProgramTerminal } from './terminal/program-terminal.ts';

export { ProgramTerminal };

/** How long input waits for the first prompt of a package's client. */
const FIRST_PROMPT_MS = 20_000;
/** How long a stopped program may take to exit, which writes its dirty data back. */
const EXIT_MS = 1000;

/** The element's side of a session. */
export interface Owner {
  readonly terminal: ProgramTerminal;
  /** Stops the session. */
  readonly signal: AbortSignal;
  /** Whether it replaces a session that ended when the reader left the page. */
  readonly isReturn: boolean;
  readonly report: (state: 'starting' | 'running', words: string) => void;
}

/** How a session has ended. */
export interface Outcome {
  readonly ending: string;
  readonly exit?: ExitStatus;
  readonly problem?: string | undefined;
}

/** Resolves when the session has ended, and nothing of it is left. */
export async function runSession(settings: Settings, owner: Owner): Promise<Outcome> {
  const problem = isSecureContext
    ? browserProblem()
    : 'this page is not a secure context; serve it with HTTPS, or from localhost';
  if (problem !== undefined) throw new Error(problem);
  const outcome = await new Session(settings, owner).run();
  await owner.terminal.note(owner.signal.aborted ? 'stopped' : outcome.ending);
  return outcome;
}

class Session implements PromptSession<object> {
  readonly options: Settings['options'];
  readonly signal: AbortSignal;
  input: string;
  onInterrupt?: () => void;

  readonly #settings: Settings;
  readonly #owner: Owner;
  readonly #ending = new AbortController();
  /** Whether others can use its data, which may therefore outlive it. */
  readonly #isNamed: boolean;
  #package: PromptPackage | undefined;
  #server: Promise<Server> | undefined;
  #attached: Promise<ExitStatus> | undefined;
  #lines: ReadableStreamDefaultReader<string | undefined> | undefined;
  #outcome: Outcome | undefined;

  constructor(settings: Settings, owner: Owner) {
    [this.#settings, this.#owner, this.options] = [settings, owner, settings.options];
    this.signal = AbortSignal.any([owner.signal, this.#ending.signal]);
    this.#isNamed = ['disk', 'name', 'shared'].some((key) => Boolean(this.options[key]));
    this.input = owner.isReturn && this.#isNamed ? '' : settings.input;
  }

  async run(): Promise<Outcome> {
    const { server } = this.#settings;
    const stopped = new Promise((resolve) => this.signal.addEventListener('abort', resolve));
    try {
      await Promise.race([stopped, server ? this.#runPackage(server) : this.#runProgram()]);
    } catch (error) {
      // A client can notice the end of its server first, and that end says more.
      const grace = new Promise((resolve) => setTimeout(resolve, EXIT_MS));
      if (this.#lines !== undefined) await Promise.race([stopped, grace]);
      if (!this.signal.aborted) throw error;
    } finally {
      this.#ending.abort();
      await this.#attached;
      this.#owner.terminal.disconnect();
      await (await this.#server?.catch(() => undefined))?.stop();
    }
    return this.#outcome ?? { ending: 'ended' };
  }

  async startServer(): Promise<Server> {
    const { signal } = this;
    signal.throwIfAborted();
    if (this.#package === undefined) throw new Error('a program has no server');
    const options = { ...(this.#isNamed && { shared: true }), ...this.options, signal };
    const server = await (this.#server ??= this.#package.start(options));
    void server.exited.then((exit) => {
      if (signal.aborted) return;
      const problem = exit.status === 0 ? undefined : (exit.message ?? server.logs().slice(-1000));
      this.#outcome ??= { ending: `server ${describeExit(exit)}`, problem };
      this.#ending.abort();
    });
    return server;
  }

  async attach(node: Node): Promise<ExitStatus> {
    const { terminal, report } = this.#owner;
    if (this.signal.aborted) {
      node.kill();
      return await node.exited;
    }
    this.signal.addEventListener('abort', () => {
      if (this.options['disk'] === undefined || this.#server !== undefined) node.kill();
      else {
        terminal.discardInput();
        terminal.closeInput();
        setTimeout(() => node.kill(), EXIT_MS);
      }
    });
    this.#typeInput();
    // `exited` reports a failure.
    node.started.then(() => report('running', 'running')).catch(() => undefined);
    this.#attached = terminal.attach(node, this.#package && { patienceMs: FIRST_PROMPT_MS });
    const exit = await this.#attached;
    const problem = ['trap', 'error'].includes(exit.reason) ? exit.message : undefined;
    this.#outcome ??= { exit, ending: describeExit(exit), problem };
    return exit;
  }

  async readLine(prompt: string): Promise<string | undefined> {
    if (this.signal.aborted) return undefined;
    this.#lines ??= new ReadableStream<string | undefined>({
      start: (lines) => {
        const end = (): void => lines.enqueue(undefined);
        const send = (text: string): void => lines.enqueue(text.slice(0, -1));
        const input = { send, end, interrupt: () => this.onInterrupt?.() };
        this.signal.addEventListener('abort', end);
        this.#typeInput();
        this.#owner.terminal.connect(input, prompt === '' ? 0 : FIRST_PROMPT_MS);
        this.#owner.report('running', 'running');
      },
    }).getReader();
    await this.print(prompt);
    return (await this.#lines.read()).value;
  }

  async print(text: string): Promise<void> {
    if (!this.signal.aborted) await this.#owner.terminal.print(text);
  }

  #typeInput(): void {
    if (this.input !== '') this.#owner.terminal.enter(this.input, true);
    this.input = '';
  }

  async #runPackage(name: string): Promise<void> {
    this.#package = await importPackage(name, this.#settings.load);
    this.signal.throwIfAborted();
    this.#owner.report('starting', 'downloading and starting…');
    await (this.#package.prompt ?? socketPrompt)(this);
  }

  async #runProgram(): Promise<void> {
    // cast: `spawn` validates them.
    const options = this.options as unknown as SpawnOptions;
    const node = spawn({
      ...options,
      isManaged: true,
      terminal: true,
      console: this.#owner.terminal.console,
      progress: (message) => this.#owner.report('starting', message),
    });
    await this.attach(node);
  }
}
