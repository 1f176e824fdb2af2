/** The packages on Node.js for Linux on arm64, under qemu. It cannot start itself again, as the runners need. */
import { join } from 'node:path';
import { after, before } from 'node:test';
import { toolchain } from '../../../builder/checkout.ts';
import { tarballOf } from '../../../release/servers/packed.ts';
import { run } from '../../support/sdk.ts';
import { Project } from '../npm/project.ts';
import { testFirstExample, testKill, type System } from './system.ts';

const project = new Project();
before(async () => project.install(await tarballOf('backtab'), await tarballOf('postgres-18')));
after(() => project.remove());

const at = (path: string): string => join(toolchain, 'qemu', path);
// The default CPU has pointer authentication, which is slow to emulate.
const emulated = ['-cpu', 'neoverse-n1', '-L', at('usr/aarch64-linux-gnu'), at('bin/node')];
const { directory } = project;
const options = { cwd: directory, env: { XDG_CACHE_HOME: join(directory, 'cache') } };
const arm64: System = {
  directory,
  node: (...args) => run(at('usr/bin/qemu-aarch64'), [...emulated, ...args], options),
};

testFirstExample(arm64, 'linux arm64');
testKill(arm64, 'a disk', { disk: 'data' });
