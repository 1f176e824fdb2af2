/** As much of a Redis client as workloads need. */
import type { SimConnection } from '../../../shim/src/sim/index.ts';

/** An error that the server has answered. */
export class Refusal extends Error {}

export type Reply = string | number | null | Refusal | Reply[];

/** Sends a command of ASCII words, and reads its reply. */
export async function ask(
  connection: SimConnection,
  ...words: (string | number)[]
): Promise<Reply> {
  const bulks = words.map((word) => `$${String(word).length}\r\n${word}\r\n`);
  await connection.write(`*${words.length}\r\n${bulks.join('')}`);
  return readReply(connection);
}

async function readReply(connection: SimConnection): Promise<Reply> {
  const line = await connection.readLine();
  const [type, rest] = [line[0], line.slice(1)];
  if (type === '+') return rest;
  if (type === '-') return new Refusal(rest);
  if (type === ':') return Number(rest);
  if (rest === '-1') return null;
  if (type === '$')
    return new TextDecoder().decode(await connection.read(Number(rest) + 2)).slice(0, -2);
  if (type !== '*') throw new Error(`no reply begins with ${JSON.stringify(line)}`);
  const replies: Reply[] = [];
  while (replies.length < Number(rest)) replies.push(await readReply(connection));
  return replies;
}
