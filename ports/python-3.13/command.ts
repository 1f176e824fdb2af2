/** The package's command, which makes an image of Python packages. */
import { writeFileSync } from 'node:fs';
import { assets } from '../shared/assets.ts';
import { makeImage } from './server.ts';

const [command = '', target = '', ...packages] = process.argv.slice(2);
if (command !== 'image' || !target.endsWith('.img') || packages.length === 0) {
  const isHelp = [command, target].some((word) => ['--help', '-h'].includes(word));
  console[isHelp ? 'log' : 'error'](
    `Usage: npx @backtab/${assets.name} image FILE.img WHEEL|DIRECTORY...

Installs pure-Python wheels and directories of libraries into an image, with their bytecode. To fill a directory:

  uv pip install --python-version 3.13.5 --python-platform linux --target vendor -r requirements.txt`,
  );
  process.exit(isHelp ? 0 : 2);
}
try {
  writeFileSync(target, await makeImage(packages));
} catch (error) {
  console.error(`backtab: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
