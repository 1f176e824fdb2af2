/**
 * Runs the measurements: `node bench/main.ts [SUITE…]`, all suites by default. Each suite prints a
 * table with ratios taken within its own run and writes its figures to build/bench/SUITE.json.
 */
const suites: Record<string, string> = {
  calls: './calls/main.ts',
  kernel: './kernel/main.ts',
  copies: './copies/main.ts',
  net: './net/main.ts',
  servers: './servers/main.ts',
  nodejs: './nodejs/main.ts',
  databases: './databases/main.ts',
  http: './http/main.ts',
  machines: './machines/main.ts',
  capacity: './machines/capacity.ts',
  disk: './disk/main.ts',
  sqlite: './sqlite/main.ts',
  compute: './compute/main.ts',
  threads: './threads/main.ts',
  processes: './processes/main.ts',
  sim: './sim/main.ts',
  raft: './raft/main.ts',
  cluster: './cluster/main.ts',
  page: './page/main.ts',
  playground: './playground/main.ts',
};

const wanted = process.argv.slice(2);
const unknown = wanted.filter((name) => !(name in suites));
if (unknown.length > 0) {
  console.error(`unknown suite ${unknown.join(', ')}; suites: ${Object.keys(suites).join(' ')}`);
  process.exit(2);
}
// SQLite beside its browser ports is how a disk does under a real load.
if (wanted.includes('disk')) wanted.push('sqlite');
for (const [name, module] of Object.entries(suites)) {
  if (wanted.length === 0 || wanted.includes(name)) await import(module);
}
