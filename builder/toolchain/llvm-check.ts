/** The check of an untested LLVM, which is the last step of both ways to set up a toolchain. */
import { join } from 'node:path';
import { digest, fileState } from '../digest.ts';
import type { CommandLine } from '../platform.ts';
import type { Llvm } from './llvm.ts';
import { checkOnce, type Compiler } from './miscompilations.ts';
import { textOf } from './steps.ts';
import { isTestedLlvm, testedLlvm } from './tested-versions.ts';

/** The remedy for an LLVM that does not work. */
export const useTestedLlvm = `name a tested LLVM (${testedLlvm.join(' or ')}) in BACKTAB_LLVM`;

/** An LLVM behind the driver of a toolchain. */
export interface LlvmToolchain {
  readonly llvm: Llvm;
  readonly toolchain: string;
  /** Identifies the driver and the libraries. */
  readonly key: string;
  /** The Node.js that runs the driver of the SDK package, since Windows cannot execute a script. */
  readonly node?: string;
}

/** The toolchain as a compiler of C and C++. */
export function clangOf({ llvm, toolchain, node }: Omit<LlvmToolchain, 'key'>): Compiler {
  const driver = (name: string): CommandLine =>
    node === undefined ? [join(toolchain, 'bin', name)] : [node, join(toolchain, 'bin', name)];
  const linker = llvm.linkerVersion === llvm.version ? '' : ` with wasm-ld ${llvm.linkerVersion}`;
  return {
    title: `clang ${llvm.version}${linker}`,
    remedy: useTestedLlvm,
    commands: { '.c': driver('backtab-cc'), '.cc': driver('backtab-c++') },
  };
}

/**
 * @param root - the checkout, or the directory of the package `backtab`
 * @param buildTool - builds the tool of a checkout
 * @throws ToolError if the LLVM is untested, and gets a known program wrong
 */
export async function checkLlvm(
  root: string,
  subject: LlvmToolchain,
  buildTool?: () => Promise<void>,
): Promise<void> {
  const { llvm, toolchain } = subject;
  if (isTestedLlvm(llvm)) return;
  const key = digest(
    subject.key,
    textOf(join(toolchain, 'driver.conf')),
    ...[llvm.version, llvm.linkerVersion],
    // Two builds of LLVM may have one version and one path.
    ...Object.values(llvm.tools).map(fileState),
  );
  const stamp = { file: join(toolchain, 'stamps/checked'), key };
  await checkOnce(root, clangOf(subject), stamp, buildTool);
}
