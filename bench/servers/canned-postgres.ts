/**
 * A worker thread that answers the statements of statements-process.ts without a database, and posts its
 * port. With it, a statement costs only `pg` and the socket.
 */
import { createServer, type AddressInfo } from 'node:net';
import { parentPort } from 'node:worker_threads';
import { integer, message, readTypes, textValues } from './postgres-messages.ts';

const typeIds = { id: 23, name: 25, n: 23, created: 1184 } as const;

const ready = message('Z', 'I');

/** The answer to a statement with parameters, whose one row has these columns. */
function answer(tag: string, columns: readonly (keyof typeof typeIds)[], value: number): Buffer {
  const count = integer(2, columns.length);
  const fields = columns.flatMap((name) => [
    ...[`${name}\0`, Buffer.alloc(6), integer(4, typeIds[name]), Buffer.alloc(8)],
  ]);
  const cells = columns.map((name) => (name === 'created' ? '2026-01-01 12:00:00+00' : value));
  const rows =
    columns.length === 0
      ? [message('n')]
      : [message('T', count, ...fields), message('D', textValues(cells))];
  return Buffer.concat([message('1'), message('2'), ...rows, message('C', `${tag}\0`), ready]);
}

/** In the order in which a round asks. */
const answers = Array.from({ length: 500 }, (_, index) => [
  answer('INSERT 0 1', ['id'], index),
  answer('SELECT 1', ['id', 'name', 'n', 'created'], index),
  answer('UPDATE 1', [], index),
  answer('SELECT 1', ['n'], index + 1),
]).flat();

const server = createServer({ noDelay: true }, (socket) => {
  let next = 0;
  const reply = (type: string): void => {
    if (type === '0') socket.write(Buffer.concat([message('R', integer(4, 0)), ready]));
    if (type === 'Q') socket.write(Buffer.concat([message('C', 'CREATE TABLE\0'), ready]));
    if (type === 'S') socket.write(answers[next++ % answers.length] ?? ready);
  };
  readTypes(socket, reply, '0');
});

// cast: it listens on TCP.
server.listen(0, '127.0.0.1', () =>
  parentPort?.postMessage((server.address() as AddressInfo).port),
);
