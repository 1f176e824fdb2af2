import { optional, string } from '../../shim/src/json.ts';
import { launch } from './launch.ts';
import type { ServerOptions } from './options.ts';
import { checkOptions } from './read-options.ts';
import type { Server } from './server.ts';

export type { Server, ServerOptions };

/** The options of Mosquitto. With `disk`, `stop()` saves retained messages and sessions. */
export interface MosquittoOptions extends ServerOptions {
  /** More lines of `mosquitto.conf`. By default, clients need no password. */
  readonly config?: string;
}

/** Starts the MQTT broker Mosquitto, and resolves when it listens. */
export async function start(options: MosquittoOptions = {}): Promise<Server> {
  checkOptions(options, { config: optional(string) });
  const { port = 1883 } = options;
  const config = `listener ${port}
allow_anonymous true
persistence ${options.disk !== undefined}
${options.config ?? ''}
`;
  return await launch(
    {
      title: 'Mosquitto',
      program: new URL('./mosquitto.wasm', import.meta.url),
      args: ['-c', '/etc/mosquitto.conf'],
      files: { '/etc/mosquitto.conf': config },
      port,
      shutdown: 'SIGTERM',
      url: (authority) => `mqtt://${authority}`,
    },
    options,
  );
}
