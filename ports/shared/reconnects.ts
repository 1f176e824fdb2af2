import { converse, type Conversation, type PromptSession, type Server } from 'backtab/server';

/** Gives up a connection on which the user no longer wants to wait. */
export class Interrupt extends Error {}

/**
 * Runs a prompt on one connection after another, until `talk` resolves. Only the user repeats a command.
 *
 * @param talk - Its `readLine` rejects when the connection is reset, as at a takeover. A failure before the first
 *   prompt would recur, so it ends the session.
 */
export async function withReconnects(
  session: PromptSession,
  server: Server,
  talk: (conversation: Conversation, readLine: PromptSession['readLine']) => Promise<void>,
): Promise<void> {
  /** The line that the user is typing, which outlasts a connection. */
  let typing: Promise<string | undefined> | undefined;
  while (!session.signal.aborted) {
    const connection = await server.connect();
    const { readable, writable } = new TransformStream<
      Uint8Array<ArrayBuffer>,
      Uint8Array<ArrayBuffer>
    >();
    const lost = connection.readable.pipeTo(writable).then(() => {
      throw new Error('the server closed it');
    });
    lost.catch(() => undefined);
    let prompts = 0;
    const readLine = async (prompt: string): Promise<string | undefined> => {
      prompts++;
      if (typing !== undefined) await session.print(prompt);
      const line = await Promise.race([lost, (typing ??= session.readLine(prompt))]);
      typing = undefined;
      return line;
    };
    try {
      await converse({ ...connection, readable }, (conversation) => talk(conversation, readLine));
      return;
    } catch (error) {
      if (prompts === 0 || !(error instanceof Error)) throw error;
      const doubt = typing === undefined ? ' The outcome of the last command is unknown.' : '';
      const note = `\nThe connection and any open transaction have ended: ${error.message}.${doubt}`;
      await session.print(`${error instanceof Interrupt ? '^C' : note}\n`);
    }
  }
}
