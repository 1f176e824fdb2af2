/** The entry of the client of Redis and Valkey, which is a file of its own in the package. */
import { Connector } from '../shared/client/connector.ts';
import type { Endpoint } from '../shared/client/endpoint.ts';
import { codeOf } from '../shared/client/errors.ts';
import { Subscriptions } from '../shared/client/subscriptions.ts';
import type { RedisClient } from './client-types.ts';
import { replyOf } from './connection.ts';
import { RedisSession } from './session.ts';

const NO_SPACE = /no space left/i;

export function clientOf(endpoint: Endpoint): RedisClient {
  const connector = new Connector(endpoint);
  const session: RedisSession = new RedisSession(connector, () => subscriptions.settled);
  const subscriptions = new Subscriptions(connector, () => session.open());
  const explain = (error: unknown): Promise<never> => {
    // After a failed save, the server refuses writes, and gives the cause only in its log.
    const isRefusal = codeOf(error) === 'MISCONF' && error instanceof Error;
    if (isRefusal && !NO_SPACE.test(error.message) && NO_SPACE.test(endpoint.logs?.() ?? ''))
      error.message += ' The log says that the disk has no space left.';
    return connector.explain(error);
  };
  // cast: the caller states the type.
  const send = async (args: unknown[], wantsBytes: boolean) =>
    replyOf(await session.send(args).catch(explain), wantsBytes) as never;
  return {
    command: (...args) => send(args, false),
    commandBytes: (...args) => send(args, true),
    async subscribe(channel, callback, options) {
      if (typeof channel !== 'string') throw new TypeError('channel must be a string');
      return await subscriptions.add(channel, callback, options);
    },
  };
}
