import type { BuildResult } from 'esbuild';

export function writeNotices(results: readonly Pick<BuildResult, 'metafile'>[], file: string): void;
