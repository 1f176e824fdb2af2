import { Redis } from 'ioredis';

/** The application under test: it sells each seat at most once. It knows nothing of backtab. */
export class Tickets {
  #redis;

  /** @param {string} url of a server that speaks the Redis protocol */
  constructor(url) {
    this.#redis = new Redis(url, { commandTimeout: 5000, retryStrategy: () => null });
  }

  /** Resolves to whether the buyer has the seat. It is safe to call again after a timeout. */
  async buy(seat, buyer) {
    await this.#redis.set(`seat:${seat}`, buyer, 'NX');
    return (await this.ownerOf(seat)) === buyer;
  }

  ownerOf(seat) {
    return this.#redis.get(`seat:${seat}`);
  }

  close() {
    this.#redis.disconnect();
  }
}
