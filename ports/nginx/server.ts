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
import { fastcgiFiles } from './fastcgi.ts';

export type { Server, ServerFaults, ServerOptions, SimNode, Snapshot, SnapshotSource };

/** The options of nginx. */
export interface NginxOptions extends ServerOptions {
  /** The files to serve, by their path below the document root `/site`. */
  readonly site?: Files;
  /** More directives for the `server` block, such as `location /api { proxy_pass http://app; }`. */
  readonly server?: string;
  /** A whole `nginx.conf`, instead of the default one and `server`. It must listen on `port`. */
  readonly config?: string;
}

const kind: Kind<NginxOptions> = {
  options: {
    site: optional(files),
    server: optional(string),
    config: optional(string),
  },
  seeds: ['site'],
  recipe,
};

/** Starts nginx, and resolves when it listens. */
export function start(options: NginxOptions = {}): Promise<Server> {
  return launch(kind, options);
}

/** Throws a `TypeError` for an invalid or unknown option, without starting the server. */
export function validate(options: object): void {
  validateOptions(kind, options);
}

/** Describes the server as a node for `simulation` of `backtab/sim`. */
export function simNode(options: SimOptions<NginxOptions> = {}): Promise<SimNode> {
  return simNodeOf(kind, options);
}

function recipe(options: NginxOptions): Recipe {
  if (options.config !== undefined && options.server !== undefined) {
    throw new TypeError('the option config replaces the option server; give only one of them');
  }
  const { port = 80, server = '' } = options;
  const types = mediaTypes.map(([extension, type]) => `"${type}" ${extension};`).join(' ');
  const config =
    options.config ??
    `error_log stderr;
events {}
http {
  types { ${types} }
  default_type application/octet-stream;
  access_log off;
  # Clients of a published port do not use the server's own.
  absolute_redirect off;
  root ${SITE};
  server {
    listen ${port};
    ${server}
  }
}
`;
  return {
    title: 'nginx',
    files: {
      '/nginx/conf/nginx.conf': config,
      ...fastcgiFiles,
      '/nginx/logs/': '',
      ...siteFiles(options.site),
    },
    port,
    shutdown: 'SIGTERM',
    url: (authority) => `http://${authority}/`,
  };
}
