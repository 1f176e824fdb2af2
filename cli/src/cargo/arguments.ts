/** Divides the words of `backtab cargo` between cargo and the command that runs the programs. */
import { availableParallelism } from 'node:os';
import {
  runnerOf,
  runnerOptions,
  takeRunnerOption,
  watchOptions,
} from '../toolchain/runner-options.ts';
import type { Configuration } from './configuration.ts';

/** The options of `cargo run` whose value is the next word. */
const cargoOptionWithValue =
  /^(-[qrv]*[mpjCFZ]|--(bin|example|package|features|profile|jobs|target(-dir)?|\w+-path|message-format|color|config))$/;

/** The variables that configure Rust's own libraries, which reach a program also on a disk of its own. */
const forwarded = /^(RUST_(LOG|(LIB_)?BACKTRACE|MIN_STACK|TEST_\w+)|TOKIO_\w+|RAYON_\w+)$/;

/** The option that gives a search cargo's number of jobs, if it has one. A negative one leaves cores free. */
function searchJobs(args: readonly string[], configured: string | undefined): string[] {
  const jobs = Number(
    /\0(?:--jobs|-[qrv]*j)[=\0]?([^\0]+)/.exec(args.join('\0'))?.[1] ?? configured,
  );
  return jobs ? [`--jobs=${jobs > 0 ? jobs : Math.max(1, availableParallelism() + jobs)}`] : [];
}

/**
 * @returns `own` is `args` without those of the program. `runner` is a command of backtab with its options,
 *   or empty if the words ask for none.
 */
export function divideArguments(
  words: readonly string[],
  env: NodeJS.ProcessEnv,
  { jobs, variables = {} }: Partial<Configuration> = {},
): { command: string; own: string[]; args: string[]; runner: string[] } {
  const rest = [...words];
  const args: string[] = [];
  const others: string[] = [];
  const options: string[] = [];
  let [command, isSimulated] = ['', false];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const isRun = /^r(un)?$/.test(command);
    const known = isRun ? [...runnerOptions, ...watchOptions] : runnerOptions;
    const option =
      /^(r|run|t|test|bench)$/.test(command) &&
      takeRunnerOption(word, rest, words.includes('--sim'), known);
    const isOperand = !/^[-+]/.test(word);
    if (word === '--sim') {
      isSimulated = true;
    } else if (word === '--' || (isOperand && (isRun || command === 'exec'))) {
      // The program's arguments need no `--` in `cargo run`.
      others.push(word, ...rest.splice(0));
    } else if (option) {
      options.push(option);
    } else {
      if (isOperand) command ||= word;
      args.push(word, ...rest.splice(0, cargoOptionWithValue.test(word) ? 1 : 0));
    }
  }
  if (isSimulated) options.push(...searchJobs(args, jobs));
  // The debugger cannot look for a test's files.
  const isDebugged = options.some((word) => word.startsWith('--debug'));
  if (isSimulated && /^(t|test|bench)$/.test(command) && !isDebugged) options.push('--test');
  if (options.length > 0)
    options.unshift(...Object.entries(variables).map((each) => `--env=${each.join('=')}`));
  const runner = runnerOf(isSimulated, options, env, forwarded);
  return { command, own: args, args: [...args, ...others], runner };
}
