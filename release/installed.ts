/** Where tests find the packages. installation.ts sets this up. */
import { join } from 'node:path';
import { root } from '../builder/checkout.ts';
import manifest from '../package.json' with { type: 'json' };

/** During `make release`, the npm project that has installed the tarballs. */
export const installation = process.env['BACKTAB_INSTALLED'] || undefined;

/** The package `backtab` under test. */
export const runtime = installation ? join(installation, 'node_modules/backtab') : root;

/** Its command. */
export const backtabCommand = join(runtime, 'backtab');

/** The directory with the tarballs under test. */
export const tarballs = installation ?? join(root, 'build/packages');

/** The file that npm writes for `backtab`, `sdk` or a server. */
export function tarballName(name: string): string {
  return `backtab-${name === 'backtab' ? '' : `${name}-`}${manifest.version}.tgz`;
}
