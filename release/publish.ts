/**
 * `make publish`: uploads the packages of a release to an npm registry. It can be run again after a failure.
 *
 *     node release/publish.ts REGISTRY [DIRECTORY]     the directory is build/dist by default
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { root } from '../builder/checkout.ts';
import { ToolError } from '../builder/errors.ts';

interface Package {
  readonly tarball: string;
  readonly name: string;
  readonly version: string;
}

/** The files that SHA256SUMS lists. Only a registry on this machine gets untested ones. */
function checkedFiles(directory: string, registry: URL): string[] {
  const read = (file: string): Buffer =>
    existsSync(join(directory, file)) ? readFileSync(join(directory, file)) : Buffer.of();
  const sums = read('SHA256SUMS');
  if (sums.length === 0) throw new ToolError(`${directory} has no release; run make release`);
  const isLocal = ['localhost', '127.0.0.1', '[::1]'].includes(registry.hostname);
  if (!isLocal && !sums.equals(read('TESTED')))
    throw new ToolError('these packages have not passed a whole make release; run that first');
  return Array.from(sums.toString().matchAll(/^(\w+) {2}(.+)$/gm), ([, sum, file = '']) => {
    if (hash('sha256', read(file)) === sum) return join(directory, file);
    throw new ToolError(`${file} is missing or differs from SHA256SUMS; run make release again`);
  });
}

function packageIn(tarball: string): Package {
  const manifest = execFileSync('tar', ['-xOf', tarball, 'package/package.json']);
  // cast: npm has packed it.
  const { name, version } = JSON.parse(manifest.toString()) as Package;
  return { tarball, name, version };
}

/** A scope's registry in the user's .npmrc would take precedence over `--registry`, and other settings change the output. */
const flagsFor = ({ href }: URL): string[] => [
  `--registry=${href}`,
  `--@backtab:registry=${href}`,
  ...['--json=false', '--color=false', '--dry-run=false', '--loglevel=warn'],
];

/** @throws ToolError if the registry has other contents under this version */
function isPublished({ tarball, name, version }: Package, registry: URL): boolean {
  const args = ['view', `${name}@${version}`, 'dist.shasum', '--fetch-retries=0'];
  const options = { cwd: root, encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync('npm', [...args, ...flagsFor(registry)], options);
  const code = / code (\w+)/.exec(stderr)?.[1] ?? 'npm view failed';
  if (status !== 0 && code !== 'E404')
    throw new ToolError(`cannot ask the registry (${code}); check its URL, and run npm login`);
  if (status !== 0 || stdout.trim() === '') return false;
  if (stdout.trim() === hash('sha1', readFileSync(tarball))) return true;
  throw new ToolError(`the registry has other contents as ${name}@${version}; raise the version`);
}

function upload({ tarball, name, version }: Package, registry: URL): void {
  const tag = version.includes('-') ? ['--tag=next'] : [];
  const args = ['publish', tarball, '--access=public', ...tag];
  // npm may ask for a one-time password.
  const options = { cwd: root, stdio: 'inherit' } as const;
  if (spawnSync('npm', [...args, ...flagsFor(registry)], options).status === 0) return;
  throw new ToolError(`${name} was not published; fix what npm reports, and run this again`);
}

try {
  const [address = '', directory = join(root, 'build/dist')] = process.argv.slice(2);
  const registry = URL.parse(address);
  if (registry === null || !/^https?:$/.test(registry.protocol))
    throw new ToolError('there is no default registry; run make publish REGISTRY=URL');
  const files = checkedFiles(resolve(directory), registry);
  // The list begins with the runtime, which the other packages need.
  const packages = files.filter((file) => file.endsWith('.tgz')).map(packageIn);
  const missing = packages.filter((each) => !isPublished(each, registry));
  for (const each of missing) upload(each, registry);
  console.log(
    `Published now: ${missing.length}. Already there: ${packages.length - missing.length}.`,
  );
  const sources = files.filter((file) => file.endsWith('-source.tar'));
  if (sources.length > 0)
    console.log(
      ['Their licenses require that you also offer these files:', ...sources].join('\n  '),
    );
} catch (error) {
  if (!(error instanceof ToolError)) throw error;
  console.error(`backtab: ${error.message}`);
  process.exitCode = 1;
}
