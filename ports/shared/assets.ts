import type { Assets } from 'backtab/server';

/** What a port's `start.json` and `package.ts` say. release/servers/stage.ts writes this module for each package. */
export declare const assets: Assets &
  Required<Pick<Assets, 'env' | 'disks'>> & { readonly resources: Readonly<Record<string, URL>> };

/** The URL of the package's module in Node.js. It is undefined in a page. */
export declare const nodeModuleUrl: string | undefined;
