/** Finds the user's Go. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import { flagOf, splitQuoted, type Flag } from './flags.ts';
import type { Go } from './overlay.ts';

/** The versions whose runtime sdk/go/std is written for. */
const supportedGo = ['1.26', '1.27'];

/** An installation with the user's settings. */
export interface ConfiguredGo extends Go {
  readonly moduleCache: string;
  readonly defaultFlags: readonly Flag[];
}

/** The Go that `go` runs in the working directory, where go.mod may ask for another than that in PATH. */
export function findGo(): ConfiguredGo {
  const args = ['env', 'GOROOT', 'GOVERSION', 'GOMODCACHE', 'GOFLAGS', 'GOEXPERIMENT', 'GOFIPS140'];
  const { error, status, stdout, stderr } = spawnSync('go', args, { encoding: 'utf8' });
  const remedy = `install Go ${supportedGo.join(' or ')}, and put it first in PATH`;
  if (error) throw new ToolError(`Go is not installed; ${remedy}`);
  if (status !== 0) throw new ToolError(stderr.trim());
  const [root = '', version = '', moduleCache = '', flags, ...settings] = stdout.split('\n');
  // The build cache would not tell our objects from others if the version had "devel" in it.
  if (!supportedGo.includes(/^go(\d+\.\d+)(?!.*devel)/.exec(version)?.[1] ?? ''))
    throw new ToolError(`${version || 'this Go'} is not supported; ${remedy}`);
  const defaultFlags = splitQuoted(flags).map(flagOf);
  return {
    command: join(root, 'bin/go'),
    root,
    version,
    variant: settings.join(),
    moduleCache,
    defaultFlags,
  };
}
