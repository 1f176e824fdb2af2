/** What cli/launcher.mjs needs for `backtab cargo`. */
import { ToolError } from '../../../builder/errors.ts';
import { findRust } from '../../../builder/rust/compiler.ts';
import { cargoEnvironment } from '../../../builder/rust/tools.ts';
import { requireBash } from '../../../builder/toolchain/scripts.ts';
import { isWatched, watchInvocation } from '../watch/project.ts';
import { divideArguments } from './arguments.ts';
import { readConfiguration } from './configuration.ts';

/** Builds what the user's cargo needs, and returns what to run it with. */
export async function prepare(
  root: string,
  toolchain: string,
  words: readonly string[],
): Promise<{ program: string; args: string[]; variables: Record<string, string> }> {
  requireBash('cargo');
  const { command, own, args, runner: given } = divideArguments(words, {});
  // rustup's way to choose a compiler.
  if (args[0]?.startsWith('+')) process.env['RUSTUP_TOOLCHAIN'] = args[0].slice(1);
  const configuration = readConfiguration(own, process.env);
  const { rustc, rustdoc } = configuration;
  Object.assign(process.env, { RUSTC: rustc, RUSTDOC: rustdoc });
  const { runner } = divideArguments(words, process.env, configuration);
  const variables = await cargoEnvironment({ root, toolchain, rust: findRust() }, runner);
  if (command === 'exec') {
    Object.assign(variables, { BACKTAB_USER_RUSTC: rustc, BACKTAB_USER_RUSTDOC: rustdoc });
    const [program, ...rest] = args.slice(own.length + Number(args[own.length] === '--'));
    if (program !== undefined) return { program, args: rest, variables };
    throw new ToolError('name the command to run, as in "backtab cargo exec rust-analyzer"');
  }
  // A cargo that is a script may put the real cargo-clippy before ours in PATH.
  if (args[0] === 'clippy') return { program: 'cargo-clippy', args, variables };
  if (!isWatched(runner)) return { program: 'cargo', args, variables };
  return { ...watchInvocation(root, runner, given, { tool: 'cargo', args }), variables };
}
