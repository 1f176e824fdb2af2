/** The resource `request-options` of wasi:http 0.2 and 0.3. */
import { WitError } from '../../abi/errors.ts';
import type { Timeouts } from '../../net/http/client.ts';

type Duration = bigint | undefined;
type Durations = Partial<Record<'connect' | 'firstByte' | 'betweenBytes', Duration>>;

/** Three timeouts in nanoseconds. The getters have one name in 0.2 and another in 0.3. */
export class RequestOptions {
  readonly #durations: Durations;
  readonly #isMutable: boolean;

  constructor(durations: Durations = {}, isMutable = true) {
    this.#durations = durations;
    this.#isMutable = isMutable;
  }

  /** The timeouts for the client. */
  get timeouts(): Timeouts {
    const { connect, firstByte, betweenBytes } = this.#durations;
    return {
      connectMs: milliseconds(connect),
      firstByteMs: milliseconds(firstByte),
      betweenBytesMs: milliseconds(betweenBytes),
    };
  }

  /** An immutable resource with the same timeouts. */
  view(): RequestOptions {
    return new RequestOptions(this.#durations, false);
  }

  clone(): RequestOptions {
    return new RequestOptions({ ...this.#durations });
  }

  connectTimeout(): Duration {
    return this.#durations.connect;
  }

  firstByteTimeout(): Duration {
    return this.#durations.firstByte;
  }

  betweenBytesTimeout(): Duration {
    return this.#durations.betweenBytes;
  }

  getConnectTimeout(): Duration {
    return this.connectTimeout();
  }

  getFirstByteTimeout(): Duration {
    return this.firstByteTimeout();
  }

  getBetweenBytesTimeout(): Duration {
    return this.betweenBytesTimeout();
  }

  setConnectTimeout(duration: Duration): void {
    this.#set('connect', duration);
  }

  setFirstByteTimeout(duration: Duration): void {
    this.#set('firstByte', duration);
  }

  setBetweenBytesTimeout(duration: Duration): void {
    this.#set('betweenBytes', duration);
  }

  #set(which: keyof Durations, duration: Duration): void {
    if (!this.#isMutable) throw new WitError({ tag: 'immutable' });
    this.#durations[which] = duration;
  }
}

function milliseconds(nanoseconds: Duration): number | undefined {
  return nanoseconds === undefined ? undefined : Math.ceil(Number(nanoseconds) / 1e6);
}
