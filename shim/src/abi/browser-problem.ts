import { isSiteDataBlocked, SITE_DATA_BLOCKED } from '../host/site-data.ts';

/** Returns a message that says why this browser cannot run programs, or `undefined` if it can. */
export function browserProblem(): string | undefined {
  if (typeof WebAssembly === 'object' && 'Suspending' in WebAssembly)
    return isSiteDataBlocked() ? SITE_DATA_BLOCKED : undefined;
  return (
    'this browser has no WebAssembly JavaScript Promise Integration (JSPI), which backtab needs: ' +
    'use Chrome or Edge 137, Firefox 153, Safari 27, or newer'
  );
}
