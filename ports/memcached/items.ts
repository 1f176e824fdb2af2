/** Copies the items of memcached, which has them only in memory, to a file and back. */
import { binary, bytesOf, sleep, type Conversation } from 'backtab/server';

/** The number of requests that are sent before their answers are read. */
const BATCH = 256;

/** Resolves to the commands that store all items again, with their flags and times of expiry. */
export async function dumpItems(memcached: Conversation): Promise<Uint8Array> {
  const items = await listItems(memcached);
  const commands: Uint8Array[] = [];
  for (let at = 0; at < items.length; at += BATCH) {
    const batch = items.slice(at, at + BATCH);
    await memcached.send(
      bytesOf(batch.map(({ key, mode }) => `mg ${key} ${mode}v f u\r\n`).join('')),
    );
    for (const { key, mode, expiry } of batch) {
      const answer = await memcached.receiveLine();
      // It has expired or was deleted meanwhile.
      if (answer.startsWith('EN')) continue;
      const [, size, flags] = /^VA (\d+) f(\d+)/.exec(answer) ?? refuse(answer);
      commands.push(bytesOf(`ms ${key} ${size} ${mode}F${flags} T${expiry} q\r\n`));
      commands.push(await memcached.receive(Number(size) + 2));
    }
  }
  return binary.concatenate(commands);
}

/** Runs the result of {@link dumpItems}. */
export async function loadItems(memcached: Conversation, commands: Uint8Array): Promise<void> {
  // Only a failure is answered, and the last command.
  const sending = memcached.send(binary.concatenate([commands, bytesOf('mn\r\n')]));
  sending.catch(() => undefined);
  const answer = await memcached.receiveLine();
  if (answer !== 'MN') refuse(answer);
}

async function listItems(
  memcached: Conversation,
): Promise<{ key: string; mode: string; expiry: number }[]> {
  let line = 'BUSY';
  for (let pauseMs = 0; line.startsWith('BUSY'); pauseMs = 10) {
    await sleep(pauseMs);
    // Unlike `all`, this misses no item that moves between the lists of the LRU.
    await memcached.send(bytesOf('lru_crawler metadump hash\r\n'));
    line = await memcached.receiveLine();
  }
  const items = [];
  for (; line !== 'END'; line = await memcached.receiveLine()) {
    const [, escaped = '', expiry] = /^key=(\S+) exp=(-?\d+)/.exec(line) ?? refuse(line);
    const key = escaped.replaceAll(/%(..)/g, (_, hex: string) =>
      String.fromCharCode(parseInt(hex, 16)),
    );
    const bytes = Uint8Array.from(key, (char) => char.charCodeAt(0));
    const written = /^[!-~]+$/.test(key)
      ? { key, mode: '' }
      : { key: binary.toBase64(bytes), mode: 'b ' };
    items.push({ ...written, expiry: Math.max(0, Number(expiry)) });
  }
  return items;
}

function refuse(answer: string): never {
  throw new Error(`memcached cannot copy its items for a snapshot; it answered "${answer}"`);
}
