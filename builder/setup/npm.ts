/** The component `npm` of a checkout: the packages of package-lock.json, and node_modules/.bin/node. */
import * as fs from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { link } from '../toolchain/configuration.ts';
import { unpack } from '../toolchain/debian.ts';
import type { Component } from '../toolchain/setup.ts';
import { say, timeOf, type Steps } from '../toolchain/steps.ts';
import manifest from '../../package.json' with { type: 'json' };

/** The bindings are generated from jco's .wit files. The demo takes them without jco's dependencies. */
async function unpackWit(steps: Steps): Promise<void> {
  const jco = '@bytecodealliance/jco';
  const version = manifest.devDependencies[jco];
  const [cwd, to] = [steps.scratch(), join(steps.root, 'node_modules', jco)];
  const failure = 'npm could not download the .wit files of WASI';
  await steps.run(failure, ['npm', 'pack', '--prefix=.', `${jco}@${version}`], { cwd });
  await unpack(steps.scratch(...fs.globSync('*.tgz', { cwd })), to, ['package/lib/wit']);
}

/** @param wantsAll false for only those packages that the toolchain and the demo need */
export function npmPackages(wantsAll: boolean): Component {
  async function installPackages(steps: Steps): Promise<void> {
    const lock = join(steps.root, 'node_modules/.package-lock.json');
    const partial = join(steps.root, 'node_modules/.partial');
    const isPartial = !fs.existsSync(lock) || fs.existsSync(partial);
    const isCurrent = timeOf(join(steps.root, 'package-lock.json')) <= timeOf(lock);
    if (isCurrent && !(wantsAll && isPartial)) return;
    const isDemo = isPartial && !wantsAll;
    say(`installing ${isDemo ? "the demo's npm packages (45 MB)" : 'all npm packages (200 MB)'}`);
    // Only `npm install` adds to what is there. No package needs its install script.
    const command = fs.existsSync(lock) ? ['install', '--no-save'] : ['ci'];
    const npm = ['npm', ...command, '--ignore-scripts', ...(isDemo ? ['--omit=dev'] : [])];
    const failure = 'npm could not install the packages of package-lock.json';
    await steps.run(failure, npm, { cwd: steps.root });
    // An interruption from here on must leave the packages outdated.
    fs.utimesSync(lock, 0, 0);
    fs.writeFileSync(partial, '');
    if (isDemo) await unpackWit(steps);
    else fs.rmSync(partial);
    fs.utimesSync(lock, new Date(), new Date());
  }
  return {
    needs(steps) {
      void steps.once(installPackages);
      return [];
    },
    async install(steps) {
      await steps.once(installPackages);
      const node = join(steps.root, 'node_modules/.bin/node');
      if (!fs.existsSync(node)) link(relative(dirname(node), process.execPath), node);
    },
  };
}
