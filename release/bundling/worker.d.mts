import type { BuildOptions, BuildResult } from 'esbuild';

export function buildWorker(
  directory: string,
  options?: BuildOptions & { forNode?: boolean; isCompact?: boolean },
): Promise<BuildResult[]>;
