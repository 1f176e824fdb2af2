/** Adds the options of `BACKTAB_SIM_OPTIONS` to `sim --test`, whose command line a build has fixed. */
export function withTestOptions(words: readonly string[], env: NodeJS.ProcessEnv): string[] {
  const at = words.findIndex((word) => word === '--test' || word === '--');
  if (words[0] !== 'sim' || words[at] !== '--test') return [...words];
  const given = env['BACKTAB_SIM_OPTIONS']?.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  return words.toSpliced(at, 0, ...given.map((word) => word.replace(/(["'])(.*?)\1/gs, '$2')));
}
