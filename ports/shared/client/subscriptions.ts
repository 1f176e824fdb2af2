import { checks } from 'backtab/server';
import type { Connection, Connector } from './connector.ts';
import { checkFunction } from './errors.ts';
import { every } from './timers.ts';
import { Turns } from './turns.ts';
import type { ListenOptions } from './types.ts';

/** How long to wait after the server has refused to renew the subscriptions, in milliseconds. */
const RETRY_MS = 1000;

/** A connection that receives the messages of channels. */
export interface Subscriber<Message> extends Connection {
  onMessage: ((channel: string, message: Message) => void) | undefined;
  setSubscribed(channel: string, isSubscribed: boolean): Promise<unknown>;
}

interface Subscription<Message> extends ListenOptions {
  readonly channel: string;
  readonly callback: (message: Message) => void;
}

/** Keeps channels subscribed on one connection, which it replaces when that is lost. */
export class Subscriptions<Message> {
  readonly #connector: Connector;
  readonly #open: () => Promise<Subscriber<Message>>;
  readonly #all = new Set<Subscription<Message>>();
  readonly #turns = new Turns();
  #connection: Subscriber<Message> | undefined;

  constructor(connector: Connector, open: () => Promise<Subscriber<Message>>) {
    this.#connector = connector;
    this.#open = open;
  }

  /** Resolves when the changes and renewals so far are in effect, so that a later message is not missed. */
  get settled(): Promise<unknown> {
    return this.#turns.idle;
  }

  async add(
    channel: string,
    callback: (message: Message) => void,
    given?: ListenOptions,
  ): Promise<() => Promise<void>> {
    checkFunction('the callback', callback);
    const options = checks.lenientOptions('listen', given, checks.uncheckedFields('onReconnect'));
    if (options.onReconnect !== undefined) checkFunction('onReconnect', options.onReconnect);
    const subscription = { ...options, channel, callback };
    await this.#turns.take(() => this.#subscribe(subscription));
    return async () => {
      if (!this.#all.delete(subscription)) return;
      await this.#turns.take(async () => {
        if (this.#all.size === 0) this.#connection?.close();
        else if (![...this.#all].some((each) => each.channel === channel))
          await this.#connection?.setSubscribed(channel, false).catch(() => undefined);
      });
    };
  }

  /** Subscribing twice does no harm, so this is the one request that is repeated. */
  async #subscribe(added?: Subscription<Message>): Promise<void> {
    while (added !== undefined || this.#all.size > 0) {
      const kept = this.#connection?.wire.isOpen ? this.#connection : undefined;
      const connection = kept ?? (await this.#open());
      const renewed = kept ? [] : [...this.#all];
      connection.onMessage = (channel, message) => {
        for (const each of this.#all)
          if (each.channel === channel) this.#tell(each, () => each.callback(message));
      };
      try {
        // A message may arrive together with the confirmation.
        if (added) this.#all.add(added);
        for (const { channel } of renewed.concat(added ?? []))
          await connection.setSubscribed(channel, true);
      } catch (error) {
        if (added) this.#all.delete(added);
        if (!connection.wire.isOpen) continue;
        if (!kept) connection.close();
        throw error;
      }
      this.#connection = connection;
      if (!kept) void connection.wire.closed.then(() => this.#renew());
      for (const each of renewed) this.#tell(each, each.onReconnect);
      return;
    }
  }

  #renew(): void {
    if (this.#connector.hasEnded) return;
    this.#turns
      .take(() => this.#subscribe())
      .catch(() => {
        const cancel = every(RETRY_MS, () => {
          cancel();
          this.#renew();
        });
      });
  }

  /** What a callback throws is an uncaught exception, as for an event listener, and ends no connection. */
  #tell(subscription: Subscription<Message>, call: (() => void) | undefined): void {
    queueMicrotask(() => {
      if (this.#all.has(subscription)) call?.();
    });
  }
}
