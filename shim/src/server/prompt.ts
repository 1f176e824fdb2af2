import type { ExitStatus, Node } from '../index.ts';
import type { ServerOptions } from './options.ts';
import type { Server } from './server.ts';

/**
 * What `<backtab-prompt>` passes to the function `prompt` that a package exports. That function runs a client
 * with `attach`, or is one itself, with `readLine` and `print`. The session ends when its promise settles.
 */
export interface PromptSession<Options = ServerOptions> {
  /** The element's options. They are not validated yet. */
  readonly options: Options;
  /** Aborts when the session ends. */
  readonly signal: AbortSignal;
  /** The element's text. It is typed at the first prompt, and may be changed until then. */
  input: string;
  /** Called for Ctrl-C, unless a node is attached. */
  onInterrupt?: () => void;
  /** Starts the package's server with `options`, or joins a shared one. The element stops it. */
  startServer(): Promise<Server>;
  /** Connects the terminal to a node that has `terminal: true`, until that ends. The element edits the lines. */
  attach(node: Node): Promise<ExitStatus>;
  /** Shows a prompt, and resolves to the next line, or to `undefined` at the end of the input. */
  readLine(prompt: string): Promise<string | undefined>;
  /** Shows text, and resolves when it is on the screen. */
  print(text: string): Promise<void>;
}
