/** wasi:http for programs that use WASI 0.3. This is the entry of the layer `http-p3`. */
import type { Outcome } from '../command/run-command.ts';
import type { WorldParts } from '../command/world.ts';
import type { ComponentProgram } from '../program.ts';
import { HttpExtension as SyncExtension, serveWith } from './index.ts';
import { createHttp } from './p3/interfaces.ts';
import { StoreRuntime } from './p3/runtime.ts';
import type { ServeOptions } from './serve.ts';

/** Both versions of wasi:http, for a command. */
export class HttpExtension extends SyncExtension {
  readonly asyncInterfaces = createHttp(this.router);
}

/** Serves a component that exports `wasi:http/handler` or `incoming-handler`; see {@link serveWith}. */
export function serve(
  program: ComponentProgram,
  parts: WorldParts,
  options: ServeOptions,
): Promise<Outcome> {
  const http = new HttpExtension(options);
  const { asyncInterfaces } = http;
  return serveWith(
    program,
    parts,
    options,
    http,
    (host) => new StoreRuntime(program, asyncInterfaces, host),
  );
}
