/** wasi:random 0.3. */
import type { ByteSink } from '../../abi/byte-sink.ts';
import type { RandomInterfaces } from '../../generated/p3/random.ts';
import type { World } from '../../generated/world.ts';

/** The most bytes that one call returns. Since 0.3, callers must expect fewer than they ask for. */
const MOST_BYTES = 64 << 20;

/** Makes the interfaces of wasi:random over those of 0.2. */
export function createRandom(world: World): RandomInterfaces {
  const secure = world['wasi:random/random'];
  const insecure = world['wasi:random/insecure'];
  let seed: readonly [bigint, bigint] | undefined;
  return {
    'wasi:random/random': {
      getRandomBytes: (limit) =>
        collect(limit, (length, sink) => secure.getRandomBytes(length, sink)),
      getRandomU64: () => secure.getRandomU64(),
    },
    'wasi:random/insecure': {
      getInsecureRandomBytes: (limit) =>
        collect(limit, (length, sink) => insecure.getInsecureRandomBytes(length, sink)),
      getInsecureRandomU64: () => insecure.getInsecureRandomU64(),
    },
    'wasi:random/insecure-seed': {
      getInsecureSeed: () => (seed ??= world['wasi:random/insecure-seed'].insecureSeed()),
    },
  };
}

function collect(limit: bigint, fill: (length: number, sink: ByteSink) => void): Uint8Array {
  const bytes = new Uint8Array(Math.min(Number(limit), MOST_BYTES));
  fill(bytes.length, { allocate: () => bytes });
  return bytes;
}
