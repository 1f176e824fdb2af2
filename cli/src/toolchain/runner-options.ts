/** The options with which `backtab cargo` and `backtab go` choose how programs run. */

/**
 * The options of `run` and `sim` that cargo lacks, with `=` if they take a value. A test compares them with
 * those commands, which only the main entry of the bundle may import: they find their workers beside it.
 */
export const runnerOptions =
  `archive= argv0= bind= browser= cache= carrier= connect= credentials= cwd=
  dir= disk= domain= durability= env= expose-loopback faults faults= file= file-system= gateway= headful
  http-port= ip= max-instances= mount= name= network= no-persist no-save out= password-file= persist policy= publish=
  requests-per-instance= restart-on= runtime= save= seed= seeds= storage= time-limit= timeout= tmp= token-file=
  crashes= full-report shrink-time=
  debug debug-node= debug-wait fail-on= json= junit= processors= time-budget= trace watchdog=`
    .split(/\s+/)
    .map((name) => `--${name}`);

/** The options that only `cargo run` and `go run` take. A test may have its own by these names. */
export const watchOptions = ['--watch', '--watch-path=', '--no-reload'];

/** If a word is one of those options, returns it with its value, which it may remove from `rest`. */
export function takeRunnerOption(
  word: string,
  rest: string[],
  isSimulated: boolean,
  known: readonly string[] = runnerOptions,
): string | undefined {
  const name = word.replace(/=.*/s, '');
  const takesValue = known.includes(`${name}=`);
  if (!takesValue && !known.includes(name)) return undefined;
  const isFlag = !takesValue || (name === '--faults' && !isSimulated);
  return isFlag || word !== name ? word : `${word}=${rest.shift() ?? ''}`;
}

/**
 * @param forwarded - the variables that reach a program also on a disk of its own
 * @returns a command of backtab with its options, or nothing if none is asked for
 */
export function runnerOf(
  isSimulated: boolean,
  options: readonly string[],
  env: NodeJS.ProcessEnv,
  forwarded: RegExp,
): string[] {
  if (!isSimulated && options.length === 0) return [];
  const variables = Object.entries(env)
    .filter(([name]) => forwarded.test(name))
    .map((variable) => `--env=${variable.join('=')}`);
  return [isSimulated ? 'sim' : 'run', ...variables, ...options];
}
