import { launcher } from './launcher.ts';

/**
 * The address of this package's `nats.js`: beside the worker if a page has said where that is, else
 * beside this module.
 */
export function natsModule(workerUrl?: URL | string): string {
  if (workerUrl === undefined) return new URL('./nats.js', import.meta.url).href;
  return new URL('./nats.js', launcher.resolveUrl(workerUrl)).href;
}
