/** Divides the words of `backtab go` between the go command and the command that runs the programs. */
import { ToolError } from '../../../builder/errors.ts';
import { flagOf, type Flag, type GoCommand } from '../../../builder/go/flags.ts';
import {
  runnerOf,
  runnerOptions,
  takeRunnerOption,
  watchOptions,
} from '../toolchain/runner-options.ts';

/** The flags of the go command whose value may be the next word. */
const withValue =
  /^([Cfop]|(asm|gc|gccgo|ld)flags|(build|cover)mode|compiler|coverpkg|installsuffix|mod(file)?|overlay|pgo|pkgdir|reuse|tags|(tool)?exec|vet(tool)?|debug-.+|(test\.)?((bench|fuzz)(\w*time)?|(block|cover|cpu|mem|mutex)profile(rate|fraction)?|count|cpu|list|outputdir|parallel|run|shuffle|skip|timeout|trace))$/;

/** Those of `go vet` and its analyzers. */
const ofVetWithValue = /^(c|[\w.]+(funcs|stringmethods))$/;

const withoutValue =
  /^([acnx]|[am]san|buildvcs|cover|fsimulation|json|linkshared|modcacherw|pure-sqlite|race|trimpath|work|(test\.)?(artifacts|benchmem|failfast|fullpath|short|v))$/;

/** Unlike cargo, Go has no use of its own for the last three. */
const ours = [...runnerOptions, '--profile=', '--jobs=', '--keep-going'];

/** The variables that configure Go's runtime. */
const forwarded = /^GO(DEBUG|GC|MAXPROCS|MEMLIMIT|TRACEBACK)$/;

export function divideArguments(words: readonly string[], env: NodeJS.ProcessEnv): GoCommand {
  const rest = [...words];
  const flags: Flag[] = [];
  const packages: string[] = [];
  const options: string[] = [];
  const others: string[] = [];
  const hasSim = words.some((word) => /^--sim(=|$)/.test(word));
  let [verb, isSimulated] = ['', false];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [name, value] = flagOf(word);
    // Go also accepts its own flags with two dashes.
    const isOfGo = verb === 'test' && !hasSim && /^(json|timeout|trace)$/.test(name);
    const known = verb === 'run' ? [...ours, ...watchOptions] : ours;
    const option =
      /^(run|test)$/.test(verb) && !isOfGo && takeRunnerOption(word, rest, hasSim, known);
    if (option) {
      options.push(option);
    } else if (/^--sim(=|$)/.test(word)) {
      isSimulated = true;
      rest.unshift(...(value?.match(/\S+/g) ?? []));
    } else if (name === 'pure-sqlite' && value !== undefined) {
      throw new ToolError('--pure-sqlite takes no value');
    } else if (verb === 'test' && /^(--|--?args)$/.test(word)) {
      others.push(word, ...rest.splice(0));
    } else if (word.startsWith('-')) {
      if (withValue.test(name) || (verb === 'vet' && ofVetWithValue.test(name)))
        flags.push([name, value ?? rest.shift()]);
      // An unknown flag is the test's own, and must stay before its value.
      else if (verb === 'test' && !withoutValue.test(name)) others.push(word);
      else if (word !== '--') flags.push([name, value]);
    } else if (!verb) {
      verb = word;
    } else if (verb === 'run') {
      packages.push(word);
      while (word.endsWith('.go') && rest[0]?.endsWith('.go')) packages.push(...rest.splice(0, 1));
      others.push(...rest.splice(0));
    } else {
      (others.length > 0 ? others : packages).push(word);
    }
  }
  if (isSimulated && verb === 'test') options.push('--test');
  return { verb, flags, packages, others, runner: runnerOf(isSimulated, options, env, forwarded) };
}
