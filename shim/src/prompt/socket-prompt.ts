import type { PromptSession } from '../server/index.ts';
import { messageOf } from '../thrown.ts';

/** The prompt of a package that has none: like netcat, it sends lines to the server's port. */
export async function socketPrompt(session: PromptSession<object>): Promise<void> {
  const server = await session.startServer();
  await session.print(`${server.logs()}Each line goes to ${server.url} over TCP.\n`);
  const complain = (error: unknown) => session.print(`${messageOf(error)}\n`);
  let writer: WritableStreamDefaultWriter<Uint8Array> | undefined;
  const close = (): void => {
    writer?.abort().catch(() => undefined);
    writer = undefined;
  };
  const connect = async () => {
    const { readable, writable } = await server.connect();
    const decoder = new TextDecoder();
    const write = (bytes: Uint8Array) => session.print(decoder.decode(bytes, { stream: true }));
    void readable.pipeTo(new WritableStream({ write })).catch(complain).finally(close);
    return writable.getWriter();
  };
  for (let line; (line = await session.readLine('')) !== undefined;) {
    // A web server closes connections, so the next line opens another.
    writer ??= await connect();
    await writer.write(new TextEncoder().encode(`${line}\r\n`)).catch(complain);
  }
  close();
}
