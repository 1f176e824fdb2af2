import type { SimConnection } from '../connection.ts';
import {
  foreignReply,
  nameOf,
  valueOrNull,
  type Protocol,
  type Reply,
  type Target,
} from './protocol.ts';

/** The statuses with which a node says that it takes no writes with this method and path. */
const noWrites = [403, 404, 405, 501];

/** `PUT`, or else `POST`, and `GET` of a path with `{key}`. Each has a connection of its own. */
export function http(template: string): Protocol {
  return {
    usualPorts: [80, 8080, 8000, 3000],
    async ask(connect, target, { key, value }) {
      const path = target.path ?? template.replaceAll('{key}', key);
      const send = async (method: string): Promise<Reply> =>
        await exchange(await connect(true), method, { ...target, path }, value);
      if (value === undefined) return await send('GET');
      const put = await send('PUT');
      if (put.outcome !== 'read-only') return put;
      const post = await send('POST');
      return post.outcome === 'ok' || post.redirect || / 5(?!01)\d\d /.test(post.text) ? post : put;
    },
  };
}

async function exchange(
  connection: SimConnection,
  method: string,
  target: Required<Target>,
  value: string | undefined,
): Promise<Reply> {
  const head = [
    ...[`${method} ${target.path} HTTP/1.1`, `Host: ${nameOf(target)}`, 'Connection: close'],
    ...(value === undefined ? [] : ['Content-Type: text/plain', `Content-Length: ${value.length}`]),
  ];
  await connection.write(`${head.join('\r\n')}\r\n\r\n${value ?? ''}`);
  const headers = new Map<string, string>();
  let status = 100;
  while (status < 200) {
    let line = await connection.readLine();
    status = Number(/^HTTP\/1\.\d (\d{3})/.exec(line)?.[1]);
    if (Number.isNaN(status)) return foreignReply(line);
    while ((line = await connection.readLine()) !== '') {
      const [name = ''] = line.split(':');
      headers.set(name.toLowerCase(), line.slice(name.length + 1).trim());
    }
  }
  const body = status === 204 ? '' : await readBody(connection, headers);
  connection.close();
  const text = `status ${status} for ${method} ${target.path}`;
  const location = status >= 300 && status < 400 && headers.get('location');
  const url = location && URL.parse(location, `http://${nameOf(target)}${target.path}`);
  if (url) {
    // Some stores name only their leader.
    const path = url.pathname + url.search === '/' ? target.path : url.pathname + url.search;
    return {
      outcome: 'error',
      text,
      redirect: { host: url.hostname, port: Number(url.port || 80), path },
    };
  }
  // Status 202 promises nothing.
  const isOk = [200, 201, 204].includes(status);
  if (value !== undefined) {
    return { outcome: isOk ? 'ok' : noWrites.includes(status) ? 'read-only' : 'error', text };
  }
  if (status === 404) return { outcome: 'ok', text, value: null };
  if (!isOk) return { outcome: 'error', text };
  if (body === undefined) return { outcome: 'error', text: `${text}, without a whole value` };
  const mayBeCut =
    status !== 204 && !headers.has('content-length') && !headers.has('transfer-encoding');
  return { outcome: 'ok', text, value: valueOf(body), mayBeCut };
}

/** Resolves to undefined if the body is malformed. */
async function readBody(
  connection: SimConnection,
  headers: ReadonlyMap<string, string>,
): Promise<string | undefined> {
  const read = async (size?: number): Promise<string> =>
    new TextDecoder().decode(await connection.read(size));
  let body = '';
  if (/chunked/i.test(headers.get('transfer-encoding') ?? '')) {
    for (;;) {
      const [digits] = /^[\da-f]{1,8}/i.exec(await connection.readLine()) ?? [];
      if (digits === undefined) return undefined;
      const chunk = await read(Number.parseInt(digits, 16));
      await connection.readLine();
      if (chunk === '') return body;
      body += chunk;
    }
  }
  const length = headers.get('content-length') ?? '';
  if (/^\d{1,9}$/.test(length)) return await read(Number(length));
  for (let more; (more = await read()) !== '';) body += more;
  return body;
}

/** A body is the value as text or in JSON, or a JSON object with it as `value` or as its only member. */
function valueOf(body: string): string | null {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return valueOrNull(body.trim());
  }
  if (typeof value === 'object' && value !== null) {
    const member = Object.entries(value).find(
      ([name], _, all) => all.length === 1 || /^value$/i.test(name),
    );
    if (member) value = member[1];
  }
  return valueOrNull(typeof value === 'string' ? value : JSON.stringify(value));
}
