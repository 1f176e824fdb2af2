import type { BuildResult } from 'esbuild';

export function buildServiceWorker(directory: string): Promise<BuildResult & { metafile: object }>;
