/** Lets a copy that was started ahead replace a server at its published port, which is faster than a restore. */
import type { PublishedPort } from '../index.ts';
import type { AnyInstance } from './instance.ts';
import type { Server, Snapshot } from './server.ts';

/** A registered symbol, because the tool has its own copy of this module, perhaps of another release. */
const HANDOVER = Symbol.for('backtab.handover.2');

/** How long a busy program may take to answer, in milliseconds. */
const PATIENCE_MS = 2000;

/** How clients reach a server. */
export type Address = Pick<Server, 'host' | 'port' | 'url' | 'env'>;

/** The two sides of a handover. */
export interface Handover {
  /** What the server object had at its start. */
  readonly address: Address;
  /** Resolves to whether the server is still an exact copy of its snapshot. */
  isUntouched(): Promise<boolean>;
  /** Frees the published port, and leaves the connections open. */
  stopListening(): Promise<void>;
  /** Publishes a server that was started with `publish: false`, by default on a free port. */
  listenAt(port?: PublishedPort): Promise<Address>;
  /** Precedes a restore that takes the place of a handover, so that a test sees only its own output. */
  clearLogs(): void;
  /**
   * As `snapshot`, but leaves most of the work to the result. With `isRaw`, that leaves crash recovery to each copy,
   * which is cheaper for a single one.
   */
  capture(): Promise<(isRaw?: boolean) => Promise<Snapshot>>;
}

/** That of the published port, or else the one in its network. */
export function addressOf({ supervisor, recipe }: AnyInstance): Address {
  const { node } = supervisor.running;
  const { host, port } = supervisor.published ?? { host: node.name, port: node.port };
  const url = port === 0 ? '' : recipe.url(`${host.includes(':') ? `[${host}]` : host}:${port}`);
  return { host, port, url, env: recipe.clientEnv?.({ host, port, url }) ?? {} };
}

/** Returns the member that a server object gets. */
export function handoverMember(instance: AnyInstance, capture: Handover['capture']): object {
  const { supervisor } = instance;
  const handover: Handover = {
    address: addressOf(instance),
    isUntouched: () => instance.isUntouched(),
    stopListening: () => supervisor.stopListening(PATIENCE_MS),
    listenAt: (port = { host: '127.0.0.1', port: 0 }) =>
      supervisor.listenAt(port).then(() => addressOf(instance)),
    clearLogs: () => supervisor.output.clear(),
    capture,
  };
  return { [HANDOVER]: handover };
}

/**
 * Undefined for a server whose restore is fast enough, or of an older release. So it is if a user's module has
 * changed the URL or the variables, which `listenAt` could not repeat for a new port.
 */
export function handoverOf(server: Server): Handover | undefined {
  // cast: only `handoverMember` sets it.
  const handover = Reflect.get(server, HANDOVER) as Handover | undefined;
  const textOf = ({ host, port, url, env }: Address): string =>
    JSON.stringify([host, port, url, env]);
  return handover && textOf(handover.address) === textOf(server) ? handover : undefined;
}

/** Makes {@link handoverOf} return undefined for a server. */
export function withoutHandover(server: Server): Server {
  return Object.assign(server, { [HANDOVER]: undefined });
}
