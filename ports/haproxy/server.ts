import { string } from '../../shim/src/json.ts';
import { launch } from '../../servers/src/launch.ts';
import type { ServerOptions } from '../../servers/src/options.ts';
import { checkOptions } from '../../servers/src/read-options.ts';
import type { Server } from '../../servers/src/server.ts';

export type { Server, ServerOptions };

/** The options of HAProxy. */
export interface HaproxyOptions extends ServerOptions {
  /** The whole `haproxy.cfg`. It must bind `port`, which is 80 by default. */
  readonly config: string;
}

/** Starts HAProxy, and resolves when it listens. */
export async function start(options: HaproxyOptions): Promise<Server> {
  checkOptions(options, { config: string });
  return await launch(
    {
      title: 'HAProxy',
      // HAProxy refuses a file whose last line is not terminated.
      files: { '/etc/haproxy.cfg': `${options.config}\n` },
      port: options.port ?? 80,
      shutdown: 'SIGTERM',
      url: (authority) => `http://${authority}/`,
    },
    options,
  );
}
