/** The name of a built-in workload: `redis` or `http`, then `[://NODE,…][:PORT][/PATH][#writes=N]`. */
import { SimulationError } from '../error.ts';
import { http } from './http.ts';
import type { Protocol } from './protocol.ts';
import { redis } from './redis.ts';

/** Values have six digits, and a failed write uses one up too. */
const MOST_WRITES = 100_000;

/** What the user has said about a store. */
export interface StoreAddress {
  readonly protocol: Protocol;
  readonly nodes: readonly { readonly host: string; readonly port: number | undefined }[];
  /** Whether the user has chosen the nodes. Then replicas are read too. */
  readonly isExplicit: boolean;
  /** The number of writes in each run, if the seeds are not to choose it. */
  readonly writes: number | undefined;
  /** A complete address of the same protocol. */
  readonly example: string;
}

/** Whether a text is meant as a built-in workload, and not as the path of a module. */
export function isStoreAddress(text: string): boolean {
  return /^(redis|http)($|[:#]|\/(?!.*\.[cm]?[jt]s$))/.test(text);
}

/** @throws SimulationError if the text is malformed, or names a node that is not among `servers` */
export function parseStoreAddress(text: string, servers: readonly string[]): StoreAddress {
  const isHttp = text.startsWith('http');
  const [first = 'node'] = servers;
  const example = isHttp ? `http://${first}:8080/kv/{key}` : `redis://${first}:6379`;
  const refuse = (why = `is not valid; write it like ${example}`): never => {
    throw new SimulationError(`the workload ${text} ${why}`);
  };
  if (servers.length === 0) refuse('has no server; add a node without "workload": true');
  const [place = '', option] = text.split(/#(.*)/s);
  const writes = option === undefined ? undefined : Number(/^writes=([1-9]\d*)$/.exec(option)?.[1]);
  if (writes !== undefined && !(writes <= MOST_WRITES))
    refuse(`has a wrong number of writes; end it like #writes=5000, with 1 to ${MOST_WRITES}`);
  const [, authority = '', path = '/'] =
    /^[a-z]+(?::\/\/|:(?=\/))?([^/]*)(\/[!-~]*)?$/.exec(place) ?? refuse();
  if (!isHttp && path !== '/') refuse();
  const given = authority.split(',').map((each) => {
    const [, host = '', port] = /^([\w.-]*)(?::([1-9]\d*))?$/.exec(each) ?? refuse();
    if (Number(port) > 0xffff || (host === '' && each !== authority)) refuse();
    if (host !== '' && !servers.includes(host)) {
      refuse(`names "${host}", which is no server; choose among ${servers.join(', ')}`);
    }
    return { host, port: port === undefined ? undefined : Number(port) };
  });
  const isExplicit = given[0]?.host !== '';
  const port = given.at(-1)?.port;
  const template = path.includes('{key}') ? path : `${path}${/[/=]$/.test(path) ? '' : '/'}{key}`;
  return {
    ...{ protocol: isHttp ? http(template) : redis, isExplicit, writes, example },
    nodes: isExplicit
      ? given.map((each) => ({ ...each, port: each.port ?? port }))
      : servers.map((host) => ({ host, port })),
  };
}
