/** The compilers of Rust and Go, which tests download when they first need them. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { root, toolchain } from '../../builder/checkout.ts';

/** Sets a compiler up, and puts it first in the `PATH` of this process and its children. */
export function useCompiler(language: 'rust' | 'rust-bare' | 'go' | 'go-oldest'): void {
  const directory = join(toolchain, language, 'bin');
  if (process.env['PATH']?.split(':').includes(directory)) return;
  execFileSync(join(root, 'sdk/setup.sh'), [language], { stdio: ['ignore', 2, 2] });
  process.env['PATH'] = `${directory}:${process.env['PATH'] ?? ''}`;
}

/** Builds `files` or `sockets` of examples/rust, for a tab or natively. @returns its path. */
export function rustExample(name: string, place: 'tab' | 'native' = 'tab'): string {
  useCompiler('rust');
  const directory = join(root, 'build/rust');
  const target = place === 'tab' ? ['--target', 'wasm32-wasip2'] : [];
  const options = ['--quiet', '--locked', '--release', '--target-dir', directory, ...target];
  execFileSync('cargo', ['build', ...options], { cwd: join(root, 'examples/rust') });
  return join(
    directory,
    place === 'tab' ? `wasm32-wasip2/release/${name}.wasm` : `release/${name}`,
  );
}
