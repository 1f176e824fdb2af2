/** A client of PostgreSQL that sends many statements at once, so that the server never waits for it. */
import { connect } from 'node:net';
import { integer, message, readTypes, textValues } from './postgres-messages.ts';

/** SQL and its parameters. */
export type Statement = readonly [sql: string, values?: readonly unknown[]];

const PROTOCOL_3 = 3 << 16;

/** The messages that `pg` sends for a statement with parameters. */
function encode([sql, values = []]: Statement): Buffer {
  const none = integer(2, 0);
  return Buffer.concat([
    message('P', `\0${sql}\0`, none),
    message('B', '\0\0', none, textValues(values), none),
    ...[message('D', 'P\0'), message('E', '\0', integer(4, 0)), message('S')],
  ]);
}

/** Connects. Resolves to a function that runs statements, and resolves to their time in milliseconds. */
export async function openPipeline(
  url: URL,
): Promise<(statements: readonly Statement[]) => Promise<number>> {
  const socket = connect(Number(url.port), url.hostname);
  let missing = 0;
  let answered = Promise.withResolvers<number>();
  readTypes(socket, (type) => {
    if (type === 'E') answered.reject(new Error('PostgreSQL has refused a statement'));
    if (type === 'Z' && --missing === 0) answered.resolve(performance.now());
  });
  const send = async (requests: readonly Buffer[]): Promise<number> => {
    const bytes = Buffer.concat(requests);
    [missing, answered] = [requests.length, Promise.withResolvers()];
    const start = performance.now();
    socket.write(bytes);
    return (await answered.promise) - start;
  };
  // Commits to the disk are the node's work, and not PostgreSQL's.
  const settings = `user\0${url.username}\0synchronous_commit\0off\0\0`;
  await send([message('', integer(4, PROTOCOL_3), settings)]);
  return (statements) => send(statements.map(encode));
}
