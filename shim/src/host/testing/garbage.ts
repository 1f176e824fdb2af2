import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');

/** Runs a full garbage collection in this thread. */
// cast: the flag defines the function in new contexts.
export const collectGarbage = runInNewContext('gc') as () => void;
