/** wasi:random: cryptographic bytes from the host, and fast ones that promise nothing. */
import type { ByteSink } from '../abi/byte-sink.ts';
import type { RandomInterfaces } from '../generated/random.ts';
import type { Host } from '../host/host.ts';

/** Makes the interfaces of wasi:random. */
export function createRandom(host: Host): RandomInterfaces {
  const generator = new Xoshiro128(new Uint32Array(host.fillRandom(new Uint8Array(16)).buffer));
  const secureWord = (): bigint =>
    new DataView(host.fillRandom(new Uint8Array(8)).buffer).getBigUint64(0);
  return {
    'wasi:random/random': {
      getRandomBytes(len: number, sink: ByteSink): void {
        host.fillRandom(sink.allocate(len));
      },
      getRandomU64: secureWord,
    },
    'wasi:random/insecure': {
      getInsecureRandomBytes(len: number, sink: ByteSink): void {
        generator.fill(sink.allocate(len));
      },
      getInsecureRandomU64: () => generator.next64(),
    },
    'wasi:random/insecure-seed': {
      insecureSeed: () => [secureWord(), secureWord()],
    },
  };
}

/** xoshiro128**. */
class Xoshiro128 {
  readonly #state: Uint32Array;

  constructor(seed: Uint32Array) {
    this.#state = seed;
  }

  /** 64 random bits. */
  next64(): bigint {
    return (BigInt(this.#next32()) << 32n) | BigInt(this.#next32());
  }

  fill(bytes: Uint8Array): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let offset = 0;
    for (; offset + 4 <= bytes.length; offset += 4) view.setUint32(offset, this.#next32());
    for (let word = this.#next32(); offset < bytes.length; offset++, word >>>= 8) {
      bytes[offset] = word & 0xff;
    }
  }

  #next32(): number {
    const [s0 = 0, s1 = 0, s2 = 0, s3 = 0] = this.#state;
    const t2 = s2 ^ s0;
    const t3 = s3 ^ s1;
    this.#state[0] = s0 ^ t3;
    this.#state[1] = s1 ^ t2;
    this.#state[2] = t2 ^ (s1 << 9);
    this.#state[3] = rotateLeft(t3, 11);
    return Math.imul(rotateLeft(Math.imul(s1, 5), 7), 9) >>> 0;
  }
}

function rotateLeft(value: number, by: number): number {
  return (value << by) | (value >>> (32 - by));
}
