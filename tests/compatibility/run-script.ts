/** Runs a frozen script in a project of its own. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { toolchain } from '../../builder/checkout.ts';
import { locateBrowser } from '../../cli/src/browser/browsers.ts';
import { backtabCommand } from '../../release/installed.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { handler } from '../../shim/src/wasi/http/testing/programs.ts';
import { root, run, runOk, type ToolResult } from '../support/sdk.ts';
import { frozenReleases } from './releases.ts';
import type { FrozenScript } from './scripts.ts';

const compiled = new Map<string, Promise<Uint8Array>>();

async function compile(source: string): Promise<Uint8Array> {
  using scratch = new ServerProject();
  const output = join(scratch.directory, 'program.wasm');
  await runOk(process.execPath, [backtabCommand, 'cc', source, '-o', output], {
    env: { BACKTAB_TOOLCHAIN: toolchain },
  });
  return readFileSync(output);
}

/** Gives a module its release's folder, and the two programs that modules run. */
async function addFolder({ path }: FrozenScript, project: string): Promise<void> {
  cpSync(dirname(path), project, { recursive: true });
  const source = join(dirname(path), 'probe.c');
  const probe = compiled.get(source) ?? compile(source);
  compiled.set(source, probe);
  writeFileSync(join(project, 'probe.wasm'), await probe);
  if (readFileSync(path, 'utf8').includes('handler.wasm'))
    writeFileSync(join(project, 'handler.wasm'), await handler());
}

async function addIoredis(project: string): Promise<void> {
  const prefix = join(project, 'clients');
  await runOk('npm', ['install', '--silent', '--no-audit', '--prefix', prefix, 'ioredis@6.2.0']);
  symlinkSync(join(prefix, 'node_modules/ioredis'), join(project, 'node_modules/ioredis'));
}

export async function runScript(script: FrozenScript): Promise<ToolResult> {
  const { version, path, isShell, needs } = script;
  using project = new ServerProject();
  const cwd = project.directory;
  if (needs !== undefined && needs !== 'rust') await project.install(needs);
  if (!isShell) await addFolder(script, cwd);
  else if (needs === 'redis') await addIoredis(cwd);
  for (const linked of ['build', 'node_modules/@types'])
    symlinkSync(join(root, linked), join(cwd, linked));
  // The scripts were written with this version. Later ones cannot evaluate in a worker that already runs.
  symlinkSync(join(root, 'node_modules/puppeteer-24'), join(cwd, 'node_modules/puppeteer-core'));
  symlinkSync(backtabCommand, join(cwd, 'backtab'));
  const bin = join(cwd, 'node_modules/.bin');
  mkdirSync(bin);
  symlinkSync(process.execPath, join(bin, 'node'));
  symlinkSync(join(root, 'node_modules/typescript/bin/tsc'), join(bin, 'tsc'));
  const manual = `#!/bin/sh\nexec node '${import.meta.dirname}/manual.ts' ${frozenReleases[version]} "$@"\n`;
  writeFileSync(join(bin, 'manual'), manual, { mode: 0o755 });
  const env = {
    PATH: `${bin}:${process.env['PATH']}`,
    BACKTAB_TOOLCHAIN: toolchain,
    BACKTAB_PREFIX: join(cwd, 'prefix'),
    BACKTAB_DISKS: join(cwd, 'disks'),
    BACKTAB_CHROMIUM: locateBrowser('chromium', process.env),
    MAKEFLAGS: undefined,
    NODE_TEST_CONTEXT: undefined,
  };
  return isShell
    ? await run('bash', ['-euo', 'pipefail', path], { cwd, env })
    : await run(process.execPath, [basename(path)], { cwd, env });
}
