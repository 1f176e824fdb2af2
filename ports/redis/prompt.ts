/** A prompt with the syntax and output of redis-cli, which the packages do not contain. */
import { bytesOf, textOf, type Conversation, type PromptSession } from 'backtab/server';
import { Interrupt, withReconnects } from '../shared/reconnects.ts';

/** The server splits a line as redis-cli does, but closes the connection if its quotes do not match this. */
const BALANCED = /^(?:[^"']|(?:"(?:\\.|[^"\\])*"|'(?:\\'|\\(?!')|[^'\\])*')(?!\S))*$/;

const HELP = 'Type a command, such as SET key "a value". COMMAND DOCS SET describes it.\n';

/** Runs the server and a prompt for its commands, for `<backtab-prompt>`. */
export async function prompt(session: PromptSession): Promise<void> {
  const server = await session.startServer();
  const { password } = new URL(server.url);
  let database = '0';

  /** Resolves when the user quits. */
  async function talk(redis: Conversation, readLine: PromptSession['readLine']): Promise<void> {
    const reply = (isText = false): Promise<string> =>
      new Promise((resolve, reject) => {
        session.onInterrupt = () => reject(new Interrupt());
        readReply(redis, isText).then(resolve, reject);
      });
    const ask = async (line: string): Promise<string> => {
      // Without the space, a line could begin as RESP does.
      await redis.send(bytesOf(` ${line}\r\n`));
      return await reply(/^(info|lolwut|client\s+(list|info)|\w+\s+doctor)\b/i.test(line));
    };
    if (password !== '') await ask(`AUTH ${quote(bytesOf(decodeURIComponent(password)))}`);
    if (database !== '0') await ask(`SELECT ${database}`);
    for (let mode = ''; ;) {
      const label = `${server.host}:${server.port}${database === '0' ? '' : `[${database}]`}`;
      const line = (await readLine(`${label}${mode}> `))?.trim() ?? 'quit';
      const [command = '', argument = ''] = line.toLowerCase().split(/\s+/);
      if (command === 'quit' || command === 'exit') return;
      if (command === 'help') await session.print(HELP);
      else if (command === 'clear') await session.print('\x1b[H\x1b[2J');
      else if (!BALANCED.test(line)) await session.print('Invalid argument(s)\n');
      else if (line !== '') {
        const answer = await ask(line);
        await session.print(`${answer}\n`);
        if (command === 'select' && answer === 'OK') database = argument;
        if (command === 'multi' && answer === 'OK') mode = '(TX)';
        if (/^(exec|discard|reset)$/.test(command)) mode = '';
        if (answer === 'RESET') database = '0';
        if (/^([ps]?subscribe|monitor)$/.test(command) && !/^(\(error|QUEUED)/.test(answer)) {
          await session.print('Reading messages... (press Ctrl-C to quit)\n');
          for (;;) await session.print(`${await reply()}\n`);
        }
      }
    }
  }

  await withReconnects(session, server, talk);
}

/** Reads a reply of RESP 2 or 3, and formats it. */
async function readReply(redis: Conversation, isText = false): Promise<string> {
  const line = await redis.receiveLine();
  const [type, value, count] = [line.charAt(0), line.slice(1), Number(line.slice(1))];
  if (['_', '$-1', '*-1'].includes(line)) return '(nil)';
  if (type === '#') return `(${value === 't'})`;
  if (type === '$' || type === '=') {
    const bytes = (await redis.receive(count + 2)).subarray(type === '=' ? 4 : 0, count);
    return isText || type === '=' ? textOf(bytes).trimEnd() : quote(bytes);
  }
  if (!'*>~%'.includes(type)) {
    const kind = { '-': 'error', ':': 'integer', ',': 'double', '(': 'big number' }[type];
    return kind === undefined ? value : `(${kind}) ${value}`;
  }
  const [mark = ')', kind = 'array'] = { '~': ['~', 'set'], '%': ['#', 'hash'] }[type] ?? [];
  const items: string[] = [];
  for (let number = 1; number <= count; number++) {
    const prefix = `${String(number).padStart(value.length)}${mark} `;
    const item = (await readReply(redis)) + (type === '%' ? ` => ${await readReply(redis)}` : '');
    items.push(prefix + item.replaceAll('\n', `\n${' '.repeat(prefix.length)}`));
  }
  const text = count === 0 ? `(empty ${kind})` : items.join('\n');
  // This message of CLIENT TRACKING is not the reply.
  const isAside = type === '>' && items[0] === '1) "invalidate"';
  return isAside ? `${text}\n${await readReply(redis, isText)}` : text;
}

function quote(bytes: Uint8Array): string {
  const characters = Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    const escape = '"\\nrtab'['"\\\n\r\t\x07\b'.indexOf(character)];
    if (escape !== undefined) return `\\${escape}`;
    return byte >= 32 && byte < 127 ? character : `\\x${byte.toString(16).padStart(2, '0')}`;
  });
  return `"${characters.join('')}"`;
}
