/** What the tests of ports share. */
import { join, resolve } from 'node:path';
import { PortCache } from '../cli/src/ports/cache.ts';
import { root } from '../tests/e2e/support/tool.ts';

/** The checkout's ports. */
export const ports = new PortCache(
  root,
  resolve(process.env['BACKTAB_TOOLCHAIN'] || join(root, '.toolchain')),
);
