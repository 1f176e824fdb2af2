/** The messages between the page and the compiler's worker. */
import type { SourceFile } from '../project.ts';
import type { Built } from './builder.ts';
import type { Manifest } from './manifest.ts';

/** The page sends the next request when the worker has answered with `built` or `failed`. */
export interface Request {
  readonly manifest: Manifest;
  readonly source: SourceFile;
  readonly files: readonly SourceFile[];
  readonly flags: readonly string[];
}

export type Reply =
  | { readonly type: 'downloading'; readonly received: number; readonly total: number }
  | { readonly type: 'compiling' }
  | { readonly type: 'built'; readonly built: Built }
  | { readonly type: 'failed'; readonly reason: string };
