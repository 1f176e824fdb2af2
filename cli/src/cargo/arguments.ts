/** Divides the words of `backtab cargo` between cargo and the command that runs the programs. */

/**
 * The options of `run` and `sim` that cargo lacks, with `=` if they take a value. A test compares them with
 * those commands, which only the main entry of the bundle may import: they find their workers beside it.
 */
export const runnerOptions =
  `archive= argv0= bind= browser= cache= carrier= connect= credentials= cwd=
  dir= disk= domain= durability= env= faults faults= file= gateway= headful http-port= ip=
  max-instances= mount= name= network= no-persist no-save out= password-file= persist policy= publish=
  requests-per-instance= runtime= save= seed= seeds= storage= time-limit= timeout= tmp= token-file=
  debug debug-node= debug-wait fail-on= json= junit= processors= time-budget= trace watchdog=`
    .split(/\s+/)
    .map((name) => `--${name}`);

/** The options of `cargo run` whose value is the next word. */
const cargoOptionWithValue =
  /^(-[qrv]*[pjFZ]|--(bin|example|package|features|profile|jobs|target(-dir)?|\w+-path|message-format|color|config))$/;

/** The variables that configure Rust's own libraries, which reach a program also on a disk of its own. */
const forwarded = /^(RUST_(LOG|(LIB_)?BACKTRACE|MIN_STACK|TEST_\w+)|TOKIO_\w+|RAYON_\w+)$/;

/** @returns `runner` is a command of backtab with its options, or empty if the words ask for none */
export function divideArguments(
  words: readonly string[],
  env: NodeJS.ProcessEnv,
): { args: string[]; runner: string[] } {
  const rest = [...words];
  const args: string[] = [];
  const options: string[] = [];
  let [command, isSimulated] = ['', false];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const name = word.replace(/=.*/s, '');
    const takesValue = runnerOptions.includes(`${name}=`);
    const isOperand = !/^[-+]/.test(word);
    if (word === '--sim') {
      isSimulated = true;
    } else if (word === '--' || (isOperand && /^r(un)?$/.test(command))) {
      // The program's arguments need no `--` in `cargo run`.
      args.push(word, ...rest.splice(0));
    } else if (
      /^(r|run|t|test|bench)$/.test(command) &&
      (takesValue || runnerOptions.includes(name))
    ) {
      const isFlag = !takesValue || (name === '--faults' && !words.includes('--sim'));
      options.push(isFlag || word !== name ? word : `${word}=${rest.shift() ?? ''}`);
    } else {
      if (isOperand) command ||= word;
      args.push(word, ...rest.splice(0, cargoOptionWithValue.test(word) ? 1 : 0));
    }
  }
  if (!isSimulated && options.length === 0) return { args, runner: [] };
  const variables = Object.entries(env)
    .filter(([name]) => forwarded.test(name))
    .map((variable) => `--env=${variable.join('=')}`);
  return { args, runner: [isSimulated ? 'sim' : 'run', ...variables, ...options] };
}
