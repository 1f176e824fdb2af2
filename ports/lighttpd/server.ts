import { optional, string } from '../../shim/src/json.ts';
import { launch } from '../../shim/src/server/launch.ts';
import type { Files, ServerOptions } from '../../shim/src/server/options.ts';
import { files, validateOptions } from '../../shim/src/server/read-options.ts';
import type { Kind, Recipe } from '../../shim/src/server/recipe.ts';
import type {
  Server,
  ServerFaults,
  Snapshot,
  SnapshotSource,
} from '../../shim/src/server/server.ts';
import { simNodeOf, type SimNode, type SimOptions } from '../../shim/src/server/sim-node.ts';
import { mediaTypes, SITE, siteFiles } from '../shared/site.ts';
import { textOf } from '../../shim/src/server/text.ts';

export type { Server, ServerFaults, ServerOptions, SimNode, Snapshot, SnapshotSource };

/** The options of lighttpd. It has the modules `rewrite`, `redirect`, `access`, `indexfile` and `staticfile`. */
export interface LighttpdOptions extends ServerOptions {
  /** The files to serve, by their path below the document root `/site`. */
  readonly site?: Files;
  /** More lines of `lighttpd.conf`. */
  readonly config?: string;
}

const kind: Kind<LighttpdOptions> = {
  options: { site: optional(files), config: optional(string) },
  seeds: ['site'],
  recipe,
};

/** Starts lighttpd, and resolves when it listens. */
export function start(options: LighttpdOptions = {}): Promise<Server> {
  return launch(kind, options);
}

/** Throws a `TypeError` for an invalid or unknown option, without starting the server. */
export function validate(options: object): void {
  validateOptions(kind, options);
}

/** Describes the server as a node for `simulation` of `backtab/sim`. */
export function simNode(options: SimOptions<LighttpdOptions> = {}): Promise<SimNode> {
  return simNodeOf(kind, options);
}

function recipe(options: LighttpdOptions): Recipe {
  // lighttpd only warns of the settings of a module that it lacks.
  const included = Object.entries(options.files ?? {}).filter(([path]) => path.endsWith('.conf'));
  const texts = [options.config ?? '', ...included.map(([, data]) => textOf(data))];
  if (texts.some((text) => /^[^#\n]*?\bauth\.require\s*[+:]?=/m.test(text))) {
    throw new TypeError(
      'this lighttpd has no module for auth.require, and would serve everything to every client; use @backtab/nginx for passwords',
    );
  }
  const { port = 80 } = options;
  const types = mediaTypes.map(([extension, type]) => `".${extension}" => "${type}"`).join(', ');
  const config = `server.document-root = "${SITE}"
server.port = ${port}
server.modules = ("mod_rewrite", "mod_redirect", "mod_access", "mod_indexfile", "mod_staticfile")
server.compat-module-load = "disable"
index-file.names = ("index.html")
mimetype.assign = (${types})
${options.config ?? ''}
`;
  return {
    title: 'lighttpd',
    files: { '/etc/lighttpd.conf': config, ...siteFiles(options.site) },
    port,
    shutdown: 'SIGTERM',
    url: (authority) => `http://${authority}/`,
  };
}
