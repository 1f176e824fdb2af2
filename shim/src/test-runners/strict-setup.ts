/** The last set-up file of Vitest and Jest, for the option `strict`. */
import { SetUpCheck } from './set-up-check.ts';

SetUpCheck.current()?.end();
