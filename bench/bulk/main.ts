/**
 * The suite `bulk`: more data than the caches hold. `BACKTAB_PARTS` chooses `postgres` or `tree`, and
 * `BACKTAB_SERVERS=postgres` another package.
 */
const parts: Readonly<Record<string, () => Promise<void>>> = {
  postgres: async () => (await import('./postgres.ts')).measurePostgres(),
  tree: async () => (await import('./tree.ts')).measureTree(),
};

for (const name of process.env['BACKTAB_PARTS']?.split(' ') ?? Object.keys(parts)) {
  const measure = parts[name];
  if (measure === undefined) throw new Error(`there is no part "${name}"; use postgres or tree`);
  await measure();
}
