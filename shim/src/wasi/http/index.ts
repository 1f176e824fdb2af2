/** wasi:http 0.2, and all that 0.3 shares with it. This is the entry of the layer `http`. */
import type { Outcome } from '../command/run-command.ts';
import type { WorldParts } from '../command/world.ts';
import type { ComponentProgram } from '../program.ts';
import { HttpExtension } from './extension.ts';
import { ComponentRuntime } from './p2/runtime.ts';
import { serveWith, type ServeOptions } from './serve.ts';

export { HttpExtension, serveWith };
export { withExportedState } from './reset/exported-state.ts';

/** Serves a component that exports `wasi:http/incoming-handler`; see {@link serveWith}. */
export function serve(
  program: ComponentProgram,
  parts: WorldParts,
  options: ServeOptions,
): Promise<Outcome> {
  const http = new HttpExtension(options);
  return serveWith(program, parts, options, http, (host) => new ComponentRuntime(program, host));
}
