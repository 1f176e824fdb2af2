/** The worker that runs the program through jco, on the file systems of jco's own WASI host. */
import { cli, filesystem } from '@bytecodealliance/preview2-shim';
import { WASIShim } from '@bytecodealliance/preview2-shim/instantiation';
import { answerWith, instantiateByJco } from '../../support/worker.ts';

/** What to run. */
export interface ShimRequest {
  readonly store: 'memory' | 'opfs';
  /** As for files.cc. */
  readonly args: readonly string[];
}

/** What the program wrote, and what it then took to put everything into OPFS, in milliseconds. */
export interface ShimAnswer {
  readonly stdout: string;
  readonly stderr: string;
  readonly flush: number;
}

async function run({ store, args }: ShimRequest): Promise<ShimAnswer> {
  const decoder = new TextDecoder();
  const output = { stdout: '', stderr: '' };
  cli._setStdout({ write: (bytes) => void (output.stdout += decoder.decode(bytes)) });
  cli._setStderr({ write: (bytes) => void (output.stderr += decoder.decode(bytes)) });
  let root: unknown = { dir: {} };
  let adapter;
  if (store === 'memory') {
    adapter = new filesystem.InMemoryFilesystemAdapter();
  } else {
    const storage = await navigator.storage.getDirectory();
    const directory = await storage.getDirectoryHandle(crypto.randomUUID(), { create: true });
    adapter = new filesystem.OpfsFilesystemAdapter();
    root = await filesystem.loadOpfsCapability(directory);
  }
  const shim = new WASIShim({
    sandbox: { args: ['files', ...args] },
    browserFilesystem: { adapter, preopens: { '/': root } },
  });
  const program = await instantiateByJco(shim.getImportObject());
  try {
    await program.run.run();
  } catch (error) {
    // This is how a program ends there; whether it did what it should shows in its output.
    if (!(error instanceof Error && 'exitError' in error)) output.stderr += String(error);
  }
  const before = performance.now();
  await adapter.flush?.();
  return { ...output, flush: performance.now() - before };
}

answerWith(run);
