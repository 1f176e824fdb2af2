import type { ClientTap } from '../../wasi/server/control.ts';

/** A client's connection. */
interface Client {
  readonly isOpen: boolean;
  /** Passes its requests on to the program. */
  deliver(): void;
}

/** The tap of a node's published ports. Until it is armed, it does nothing. */
export class Tap implements ClientTap {
  #first: PromiseWithResolvers<boolean> | undefined;
  #pattern: RegExp | undefined;
  readonly #held = new Set<Client>();
  readonly #matched = new Set<Client>();

  arm(pattern: RegExp | undefined): void {
    this.release();
    this.#matched.clear();
    this.#pattern = pattern;
    this.#first = Promise.withResolvers();
  }

  async firstRequest(): Promise<boolean> {
    return (await this.#first?.promise) ?? false;
  }

  release(): void {
    this.#first?.resolve(false);
    this.#first = undefined;
    for (const client of this.#held) client.deliver();
    this.#held.clear();
  }

  disarm(): boolean {
    this.release();
    this.#pattern = undefined;
    return [...this.#matched].some(({ isOpen }) => isOpen);
  }

  /** Must see all that a client sends. */
  note(client: Client, bytes: Uint8Array): void {
    this.#first?.resolve(true);
    if (this.#pattern?.test(Buffer.from(bytes).toString('latin1'))) this.#matched.add(client);
  }

  /** Whether a client's requests have to wait for the release. */
  holds(client: Client): boolean {
    if (this.#first !== undefined) this.#held.add(client);
    return this.#first !== undefined;
  }
}
