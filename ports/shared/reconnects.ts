import type { TCPSocketOpenInfo } from 'backtab';
import type { PromptSession, Server } from 'backtab/server';

/** Gives up a connection on which the user no longer wants to wait. */
export class Interrupt extends Error {}

/**
 * Runs a prompt on one connection after another, until `talk` resolves. Only the user repeats a command.
 *
 * @param talk - Calls `loggedIn` before its first prompt. An earlier failure would recur, and ends the session.
 */
export async function withReconnects(
  session: PromptSession,
  server: Server,
  talk: (connection: TCPSocketOpenInfo, loggedIn: () => void) => Promise<void>,
): Promise<void> {
  while (!session.signal.aborted) {
    const attempt = { isLoggedIn: false };
    try {
      await talk(await server.connect(), () => (attempt.isLoggedIn = true));
      return;
    } catch (error) {
      if (!attempt.isLoggedIn || !(error instanceof Error)) throw error;
      await session.print(
        error instanceof Interrupt ? '^C\n' : `The connection has ended (${error.message}), so the outcome of the last command is unknown. Connecting again.\n`,
      );
    }
  }
}
