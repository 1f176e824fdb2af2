import { hex } from '../hex.ts';
import type { Host } from './host.ts';

/** 128 random bits as 32 hexadecimal digits. */
export function randomId(host: Host): string {
  return hex(host.fillRandom(new Uint8Array(16)));
}

/** 32 random bits. */
export function randomUint32(host: Host): number {
  return new DataView(host.fillRandom(new Uint8Array(4)).buffer).getUint32(0);
}

/** A number from 0 (inclusive) to 1 (exclusive). */
export function randomFraction(host: Host): number {
  return randomUint32(host) / 2 ** 32;
}
