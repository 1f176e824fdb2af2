import type { Network } from '../../../shim/src/index.ts';
import { HTTP_PORT, readRecording, type LiveLine } from './read-recording.ts';

/** Before a node that does not answer is tried again, in ms. */
const TRY_AGAIN_AFTER = 100;

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, TRY_AGAIN_AFTER));

/** Whoever wants to know all about a node. */
export interface Follower {
  /** Whether it still does. */
  readonly isInterested: () => boolean;
  /** Begins to listen. What it returns takes each line, and says whether to go on. */
  readonly listen: () => (line: LiveLine) => boolean;
  /** The node does not run, or cannot be reached. */
  readonly isSilent: () => void;
}

/** Reads what a node tells of itself, in all its lives, in whichever tab it runs. */
export async function follow(net: Network, host: string, follower: Follower): Promise<void> {
  while (follower.isInterested()) {
    const signal = AbortSignal.timeout(TRY_AGAIN_AFTER);
    try {
      await net.waitForListener(host, HTTP_PORT, { signal });
    } catch {
      follower.isSilent();
      // Any other failure than the timeout may come without a turn of the event loop.
      if (!signal.aborted) await pause();
      continue;
    }
    const take = follower.listen();
    try {
      for await (const line of readRecording(net, host)) if (!take(line)) break;
    } catch {
      // It has ended, or was frozen for so long that it gave this reader up.
    }
    await pause();
  }
}
