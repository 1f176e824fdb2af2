/** Tells a takeover that has failed for want of its web host from one that would fail again. */
import { summaryOf } from '../common/errors.ts';
import { abortable } from '../host/abortable.ts';
import { sleep, type Clock } from '../host/clock.ts';
import { urlInError } from '../hosting.ts';

/** How often an unreachable host is tried, and how long it may take to answer, in milliseconds. */
const RETRY_MS = 1000;
const PATIENCE_MS = 10_000;

/** A file that a start needs, and that its host does not deliver at present. */
export class Outage {
  readonly url: string;

  private constructor(url: string) {
    this.url = url;
  }

  /** Resolves to undefined unless the error names a file whose host is unreachable. */
  static async behind(error: unknown): Promise<Outage | undefined> {
    // The program's own output may have links to anywhere.
    const url = urlInError(summaryOf(error)).replace(/[:;,]$/, '');
    return url === '' || (await isReachable(url)) ? undefined : new Outage(url);
  }

  /** Resolves when the host answers again, or the signal is aborted. */
  async end(clock: Clock, signal: AbortSignal): Promise<void> {
    const isBack = async (): Promise<boolean> => {
      await sleep(clock, RETRY_MS);
      return signal.aborted || (await isReachable(this.url));
    };
    while (!(await abortable(isBack(), signal).catch(() => true)));
  }
}

async function isReachable(url: string): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(PATIENCE_MS);
    // A service worker may answer only GET.
    const { status, body } = await fetch(url, { signal, cache: 'no-store' });
    void body?.cancel();
    // A proxy or a CDN answers for a host that it cannot reach.
    return status < 500;
  } catch {
    return false;
  }
}
