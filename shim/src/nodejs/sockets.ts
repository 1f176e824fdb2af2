/** Helpers for the sockets of this machine. */
import type { Socket } from 'node:net';

/** The errno name of an error of Node.js. */
export function errorCode(error: unknown): string | undefined {
  // cast: any member of an error can be asked for.
  return error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
}

/** Ends a connection so that the peer does not take a part of the data for all of it. @internal */
export function resetSocket(socket: Socket): void {
  // libuv cannot reset during a shutdown, which begins when the system has taken all data.
  const isShuttingDown =
    socket.writableEnded && socket.writableLength === 0 && !socket.writableFinished;
  // TLS has its own mark for a clean end, which is then missing.
  if (socket.destroyed || isShuttingDown || 'encrypted' in socket) socket.destroy();
  else socket.resetAndDestroy();
}
