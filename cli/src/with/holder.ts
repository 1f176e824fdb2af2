/** Notices the end of the client that holds a lease. */
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { errorCode } from '../../../builder/errors.ts';
import { Refusal } from './http.ts';

const CHECK_MS = 200;

/**
 * Returns a controller that aborts when the client closes an unfinished response, or when the process `pid` ends.
 *
 * @throws Refusal if there is no such process
 */
export function watchHolder(response: ServerResponse, pid: number | undefined): AbortController {
  const holder = new AbortController();
  if (pid !== undefined) {
    if (!isRunning(pid))
      throw new Refusal(400, `there is no process ${pid}; omit pid, and keep the response open`);
    const timer = setInterval(() => isRunning(pid) || holder.abort(), CHECK_MS).unref();
    holder.signal.addEventListener('abort', () => clearInterval(timer));
  }
  // The response to a pipelined request has no event of its own.
  const { socket } = response.req;
  const abort = (): void => holder.abort();
  socket.once('close', abort);
  response.once('finish', () => socket.off('close', abort));
  if (socket.destroyed) abort();
  return holder;
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    // The first process of a container often reaps no orphans.
    return !/\) Z [^)]*$/.test(readFileSync(`/proc/${pid}/stat`, 'latin1'));
  } catch (error) {
    return errorCode(error) !== 'ESRCH';
  }
}
