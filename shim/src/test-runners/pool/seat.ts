import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { handoverOf } from '../../server/handover.ts';
import type { ServerDescription } from '../protocol.ts';
import type { Server, Snapshot } from '../../server/index.ts';
import { Advisor } from './advisor.ts';
import type { Template } from './template.ts';

/** The members that a test cannot use; see `TestServer`. */
const LOCAL = /^(connect|snapshot|restore|kill|stop|ref|unref)$/;

/** One published port, at which copies of a server follow each other. */
export class Seat {
  /** That of the first copy. The later ones take its port over, and do not know their address. */
  readonly description: ServerDescription;
  /** The file that counts its resets; see `SocketRules`. */
  readonly counter: string;
  readonly #advisor: Advisor;
  #hasLatency = false;
  #template: Template;
  /** What the file's tests begin with. */
  #wanted: Snapshot;
  #server: Server;
  /** What the server has last started from. Undefined while a reset has not succeeded. */
  #origin: Snapshot | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  private constructor(template: Template, server: Server, directory: string) {
    const { host, port, url, env } = server;
    const methods = [...methodsOf(server).keys()];
    // cast: ports/shared/client/lazy.ts sets it.
    const client = Reflect.get(
      server,
      Symbol.for('backtab.client.1'),
    ) as ServerDescription['client'];
    this.description = { name: template.plan.name, host, port, url, env, methods, client };
    this.counter = join(directory, `resets-${port}`);
    appendFileSync(this.counter, '');
    this.#advisor = new Advisor(template.plan);
    this.#template = template;
    this.#wanted = this.#origin = template.snapshot;
    this.#server = server;
  }

  /** Starts the first copy. @param directory - The pool's own. */
  static async open(template: Template, directory: string): Promise<Seat> {
    const server = await template.copy({});
    if (template.plan.fresh === 'test' && handoverOf(server)) template.refill();
    return new Seat(template, server, directory);
  }

  /** Resolves when the server has the template's data. */
  beginFile(template: Template): Promise<void> {
    return this.#inTurn(async () => {
      [this.#template, this.#wanted] = [template, template.snapshot];
      this.#advisor.cancel();
      await this.#reset();
      await this.#advisor.begin(this.#server);
    });
  }

  /** @param test - Its name, for a warning. */
  async beginTest(test?: string): Promise<void> {
    if (this.#template.plan.fresh === 'file') return;
    await this.#inTurn(async () => {
      await this.#advisor.finish(test);
      await this.#reset();
    });
  }

  async endTest(): Promise<void> {
    // The advisor's own queries would be delayed too, and `afterAll` would wait for them.
    if (!this.#hasLatency) await this.#inTurn(() => this.#advisor.begin(this.#server));
  }

  noteOverlap(test: string): Promise<void> {
    return this.#inTurn(() => this.#advisor.noteOverlap(this.#server, test));
  }

  /** A seed keeps its writes, but not a LISTEN, so the advisor watches it. */
  async beginSeed(): Promise<void> {
    await this.beginTest();
    await this.endTest();
  }

  /** Makes the present data that of the file's later tests. */
  async keep(): Promise<void> {
    if (this.#template.plan.fresh === 'file') return;
    await this.#inTurn(async () => {
      // A snapshot may restart the server.
      this.#wanted = await this.#counted(() => this.#server.snapshot());
      await this.#advisor.watch?.acceptWrites();
    });
  }

  /** Calls one of the description's methods. */
  async call(method: string, args: unknown[]): Promise<unknown> {
    // It takes no turn, because a test that has timed out may have left a call that never ends.
    await this.#turn;
    await this.#advisor.watch?.expectClient();
    this.#hasLatency ||= method === 'faults.latency';
    return await methodsOf(this.#server).get(method)?.(...args);
  }

  /** Frees the port and the server. No call may follow. */
  close(): Promise<void> {
    return this.#inTurn(() => this.#counted(() => this.#server.stop()));
  }

  async #reset(): Promise<void> {
    this.#hasLatency = false;
    if (this.#origin === this.#wanted && (await handoverOf(this.#server)?.isUntouched())) return;
    await this.#counted(() => this.#replace());
  }

  /** Lets clients know that the connections that `work` closes have not failed. */
  async #counted<T>(work: () => Promise<T>): Promise<T> {
    const count = (): void => appendFileSync(this.counter, '.');
    count();
    return await work().finally(count);
  }

  async #replace(): Promise<void> {
    const [template, wanted, old] = [this.#template, this.#wanted, this.#server];
    const handover = handoverOf(old);
    this.#origin = undefined;
    if (handover !== undefined && wanted === template.snapshot) {
      const next = await template.takeSpare();
      this.#server = next;
      try {
        // In this order, a client that connects again after its reset finds the new server.
        await handover.stopListening();
        await handoverOf(next)?.listenAt(this.description);
      } finally {
        // Its warm worker then starts the next spare.
        await old.stop();
        template.refill();
      }
    } else {
      await old.restore(wanted).catch(async () => {
        // A test has made the server exit. Any other cause fails this start too.
        await old.stop();
        this.#server = await template.copy({ hostPort: this.description.port }, wanted);
      });
    }
    this.#origin = wanted;
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(work);
    this.#turn = result.catch(() => undefined);
    return result;
  }
}

/** The functions of a server, and of its members such as `faults`, by their dotted names. */
function methodsOf(owner: object, prefix = ''): Map<string, (...args: unknown[]) => unknown> {
  const members: [string, unknown][] = Object.entries(owner);
  return new Map(
    members.flatMap(([key, member]) => {
      if (typeof member === 'function' && !LOCAL.test(prefix + key))
        return [
          [prefix + key, (...args: unknown[]): unknown => Reflect.apply(member, owner, args)],
        ];
      return prefix === '' && typeof member === 'object' && member
        ? [...methodsOf(member, `${key}.`)]
        : [];
    }),
  );
}
