/** Variables such as `${db.url}`, which stand for the address of a server in its network. */
import type { JsonValue } from '../json.ts';
import { suggestion } from '../spelling.ts';

/** Where the other nodes reach a server. */
export interface ServerAddress {
  readonly url: string;
  readonly host: string;
  readonly port: number;
}

/** Replaces the variables in a text. */
export type Expand = (text: string) => string;

const members = ['url', 'host', 'port'] as const;

/** A second dollar sign makes it plain text. No shell has variables of this form. */
const VARIABLE = /\$(\$?)\{([a-z0-9-]+)\.(\w+)\}/g;

/**
 * Returns the servers that the variables in a text refer to.
 *
 * @throws JsonError if one is invalid.
 */
export function serversIn(value: JsonValue, text: string, servers: readonly string[]): string[] {
  return [...text.matchAll(VARIABLE)].flatMap(([whole, escape, node = '', member = '']) => {
    if (escape !== '') return [];
    if (!servers.includes(node)) {
      const remedy = suggestion(node, servers) || `; write $${whole} for the text itself`;
      throw value.error(`${whole}: no server is named "${node}"${remedy}`);
    }
    if (members.some((each) => each === member)) return [node];
    throw value.error(`${whole}: a server has only the variables ${members.join(', ')}`);
  });
}

/**
 * Returns what replaces variables. A cluster without servers has none, and its texts stay as they are.
 *
 * @param addresses - Has a key for each server of the cluster.
 */
export function expander(addresses: ReadonlyMap<string, ServerAddress | undefined>): Expand {
  if (addresses.size === 0) return (text) => text;
  return (text) =>
    text.replaceAll(VARIABLE, (whole, escape: string, node: string, key: string) => {
      const member = members.find((each) => each === key);
      if (escape !== '' || member === undefined) return whole.slice(escape.length);
      const address = addresses.get(node);
      if (address === undefined)
        throw new Error(`${whole}: ${node} has no port; set its option "port"`);
      return String(address[member]);
    });
}
