import { foreignReply, valueOrNull, type Protocol } from './protocol.ts';

/** `SET` and `GET` in Redis's protocol. */
export const redis: Protocol = {
  usualPorts: [6379],
  async ask(connect, target, { key, value }) {
    const connection = await connect(false);
    const words = value === undefined ? ['GET', key] : ['SET', key, value];
    const strings = words.map((word) => `$${word.length}\r\n${word}\r\n`);
    await connection.write(`*${words.length}\r\n${strings.join('')}`);
    const text = await connection.readLine();
    if (text.startsWith('-')) {
      // A Sentinel has no SET.
      if (/^-(READONLY|ERR unknown command)/.test(text)) return { outcome: 'read-only', text };
      const [, host = '', port] = /^-(?:MOVED \d+|REDIRECT) (.*):(\d+)$/.exec(text) ?? [];
      const redirect = port ? { host: host || target.host, port: Number(port) } : undefined;
      return { outcome: 'error', text, redirect };
    }
    let found = '';
    if (/^\$\d{1,9}$/.test(text)) {
      const bytes = await connection.read(Number(text.slice(1)) + 2);
      found = new TextDecoder().decode(bytes.subarray(0, -2));
    } else if (/^[+:]/.test(text)) found = text.slice(1);
    else if (!/^([$*]-1|_)$/.test(text)) return foreignReply(text);
    if (value === undefined) return { outcome: 'ok', text, value: valueOrNull(found) };
    return { outcome: /^(OK|1)$/i.test(found) ? 'ok' : 'error', text };
  },
};
