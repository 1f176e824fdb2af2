/** wasi:clocks 0.3. */
import { Pending } from '../../abi/async/pending.ts';
import type { ClocksInterfaces } from '../../generated/p3/clocks.ts';
import type { World } from '../../generated/world.ts';
import type { Host } from '../../host/host.ts';
import { readinessOf } from './streams.ts';

const NANOSECONDS = 1_000_000_000n;

/** The range of a `Date`, in seconds before and after 1970. */
const DATE_RANGE = 8_640_000_000_000n;

/** Makes the interfaces of wasi:clocks over those of 0.2. */
export function createClocks(host: Host, world: World): ClocksInterfaces {
  const monotonic = world['wasi:clocks/monotonic-clock'];
  const wall = world['wasi:clocks/wall-clock'];
  const waitUntil = (when: number): undefined | Pending<undefined> =>
    Pending.when(readinessOf(monotonic.subscribeInstant(when)), () => undefined);
  const zone = (): string => host.timeZone.id();
  return {
    'wasi:clocks/monotonic-clock': {
      now: () => BigInt(monotonic.now()),
      getResolution: () => BigInt(monotonic.resolution()),
      waitUntil: (when) => waitUntil(Number(when)),
      waitFor: (howLong) => waitUntil(monotonic.now() + Number(howLong)),
    },
    'wasi:clocks/system-clock': {
      now: () => wall.now(),
      getResolution() {
        const { seconds, nanoseconds } = wall.resolution();
        return seconds * NANOSECONDS + BigInt(nanoseconds);
      },
    },
    'wasi:clocks/timezone': {
      ianaId: zone,
      utcOffset(when) {
        if (when.seconds <= -DATE_RANGE || when.seconds >= DATE_RANGE) return undefined;
        return BigInt(Math.round(world['wasi:clocks/timezone'].utcOffset(when))) * NANOSECONDS;
      },
      toDebugString: zone,
    },
  };
}
