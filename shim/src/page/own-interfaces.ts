/** Loads the code for a component's own interfaces, which most programs do not need. */
import {
  LINK_ID,
  type CallMessage,
  type InterfacesDescription,
  type PostCall,
} from '../wasi/interfaces/calls.ts';
import { importFailure } from '../hosting.ts';
import type { Calls } from '../interfaces/index.ts';
import { messageOf } from '../thrown.ts';
import { platform } from './platform.ts';
import { ComponentError } from './remote.ts';
import { OR_RELOAD } from './reload-hint.ts';

/** The imports and exports of one node. */
export class OwnInterfaces {
  readonly #linked = Promise.withResolvers<object>();
  readonly exports = this.#linked.promise;
  /** Whether the program waits for calls. */
  isLibrary = false;
  readonly #imports: unknown;
  readonly #post: PostCall;
  #calls: Calls | undefined;

  constructor(imports: unknown, post: PostCall) {
    this.#imports = imports;
    this.#post = post;
    // `catch` would pass the exports on to another promise, which would call an export named `then`.
    void Promise.allSettled([this.exports]);
  }

  /** Answers the worker's description. A problem ends the node. */
  async link(description: InterfacesDescription): Promise<void> {
    try {
      const { Calls } = await import('../interfaces/index.ts').catch(async (cause: unknown) => {
        const remedy = `serve the package's interfaces.js next to its index.js, ${OR_RELOAD}`;
        throw await importFailure("the code for a component's own interfaces", remedy, cause);
      });
      const runtime = { post: this.#post, clock: platform.host, ComponentError };
      this.#calls = new Calls(description, this.#imports, runtime);
      this.isLibrary = description.isLibrary;
      this.#post({ type: 'return', id: LINK_ID, value: undefined });
    } catch (error) {
      this.#post({ type: 'throw', id: LINK_ID, problem: messageOf(error) });
    }
  }

  /** Settles `exports`, just before the program runs. */
  started(): void {
    if (this.isLibrary) return this.#calls?.offerExports(this.#linked.resolve);
    this.#linked.reject(
      new Error(
        'the program is a command or an HTTP handler, so it has no exports to call; build it as a library',
      ),
    );
  }

  receive(message: CallMessage): void {
    this.#calls?.receive(message);
  }

  /** Rejects all calls, from now on too. */
  end(reason: string): void {
    this.#linked.reject(new Error(reason));
    this.#calls?.end(reason);
  }
}
