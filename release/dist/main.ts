/**
 * Writes the npm packages of a release, and their checksums: what `make dist` runs.
 *
 *     node release/dist/main.ts [--ports 'NAME…'] [--servers 'NAME…'] [DIRECTORY]
 *
 * The directory is build/dist by default. The options replace the lists of prebuilt ports and of the
 * servers that get a package.
 */
import { createHash } from 'node:crypto';
import {
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { stageServers } from '../servers/build.ts';
import { installTools, ports, portsWith } from '../../builder/gallery.ts';
import { root } from './files.ts';
import { pack } from './pack.ts';
import { stageSdk } from './sdk.ts';
import { stageTool } from './tool.ts';

const { values, positionals } = parseArgs({
  options: { ports: { type: 'string' }, servers: { type: 'string' } },
  allowPositionals: true,
});
const destination = resolve(positionals[0] ?? join(root, 'build/dist'));
const named = (text?: string) =>
  text
    ?.split(/\s+/)
    .filter(Boolean)
    .map((name) => ports.recipes.get(name));
const prebuilt = named(values.ports) ?? ports.recipes.all().filter(({ isPrebuilt }) => isPrebuilt);
const servers = named(values.servers) ?? portsWith('server.ts');
if (servers.length > 0 && !ports.steps.isIsolated) {
  throw new Error(
    'the servers are built in a mount namespace, which this machine does not allow; run "make dist SERVERS=" for the other packages',
  );
}
await installTools([...prebuilt, ...servers]);

const staging = mkdtempSync(join(tmpdir(), 'backtab-dist-'));
try {
  stageTool(join(staging, 'backtab'));
  await stageSdk(join(staging, 'sdk'), prebuilt);
  await stageServers(staging, servers);

  mkdirSync(destination, { recursive: true });
  for (const file of globSync(['backtab-*.tgz', 'SHA256SUMS'], { cwd: destination })) {
    rmSync(join(destination, file));
  }
  const sums = readdirSync(staging)
    .sort()
    .map((name) => {
      const file = pack(join(staging, name), destination);
      const content = readFileSync(join(destination, file));
      const megabytes = (content.length / 1e6).toFixed(1);
      console.log(`${relative('.', join(destination, file))} (${megabytes} MB)`);
      return `${createHash('sha256').update(content).digest('hex')}  ${file}\n`;
    });
  writeFileSync(join(destination, 'SHA256SUMS'), sums.join(''));
} finally {
  rmSync(staging, { recursive: true });
}
