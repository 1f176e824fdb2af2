/** Where things are in a checkout. An installed package does not use this. */
import { join, resolve } from 'node:path';

/** The root of the checkout. */
export const root = join(import.meta.dirname, '..');

/** The checkout's toolchain. */
export const toolchain = resolve(process.env['BACKTAB_TOOLCHAIN'] || join(root, '.toolchain'));
