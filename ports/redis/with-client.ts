import type { Server } from 'backtab/server';
import { withLazyClient } from '../shared/client/lazy.ts';
import type { RedisClient } from './client-types.ts';

/** Adds the client's methods to Redis or Valkey. */
export function withClient(server: Server, shared: unknown): Server & RedisClient {
  const methods = ['command', 'commandBytes', 'subscribe'] as const;
  return withLazyClient<RedisClient>(server, methods, () => import('./client.ts'), shared);
}
