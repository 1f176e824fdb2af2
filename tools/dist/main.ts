/**
 * Writes the npm packages of a release, and their checksums: what `make dist` runs.
 *
 *     node tools/dist/main.ts [--ports 'NAME…'] [--servers 'NAME…'] [DIRECTORY]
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
import { PortCache } from '../../cli/src/ports/cache.ts';
import { root, toolchain } from './files.ts';
import { pack } from './pack.ts';
import { stageSdk } from './sdk.ts';
import { allServers, stageServers } from './servers.ts';
import { stageTool } from './tool.ts';

const { values, positionals } = parseArgs({
  options: { ports: { type: 'string' }, servers: { type: 'string' } },
  allowPositionals: true,
});
const destination = resolve(positionals[0] ?? join(root, 'build/dist'));
const words = (text: string): string[] => text.split(/\s+/).filter((word) => word !== '');
const ports = new PortCache(root, toolchain);
const prebuilt =
  values.ports === undefined
    ? ports.recipes.all().filter(({ isPrebuilt }) => isPrebuilt)
    : words(values.ports).map((name) => ports.recipes.get(name));

const staging = mkdtempSync(join(tmpdir(), 'backtab-dist-'));
try {
  stageTool(join(staging, 'backtab'));
  await stageSdk(join(staging, 'sdk'), ports, prebuilt);
  stageServers(staging, values.servers === undefined ? allServers() : words(values.servers));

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
