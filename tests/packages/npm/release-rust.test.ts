/** `backtab cargo` from the packages, for a new user without privileges, with the oldest supported Rust. */
import assert from 'node:assert/strict';
import { cpSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { toolchain } from '../../../builder/checkout.ts';
import { TARGET } from '../../../builder/rust/compiler.ts';
import { fetchInto } from '../../../builder/toolchain/debian.ts';
import { supportedRust } from '../../../builder/toolchain/tested-versions.ts';
import { browserNames } from '../../../cli/src/browser/browsers.ts';
import { runOk } from '../../support/sdk.ts';
import { Visitor } from '../../support/visitor.ts';
import { serveCrates } from './rust/registry.ts';
import { UnprivilegedProject } from './unprivileged.ts';

const project = new UnprivilegedProject();
const at = (path: string): string => join(project.directory, path);
const { home, cwd, backtab } = project;
const crates = [
  'src/*/library/vendor/{cfg-if,getopts,hashbrown,libc,rustc-demangle,rustc-literal-escaper}',
  'share/cargo/registry/{cc,find-msvc-tools,shlex,zlib-rs}',
].flatMap((names) => globSync(join(toolchain, 'rust/usr', `${names}-[0-9]*`)));
await fetchInto({ name: 'librust-cmake-dev', release: 'trixie', isBinary: true }, at('debian'));
const served = at('debian/usr/share/cargo/registry');
await runOk('cp', ['-R', ...crates, served]);
const registry = await serveCrates(
  join(toolchain, 'rust-oldest/bin/cargo'),
  globSync(`${served}/*`),
);

const server = { name: 'web', program: `target/${TARGET}/debug/web.wasm` };
const client = { ...server, name: 'client', args: ['web:80'], waitFor: ['web:80'] };
const backtrace = /0: web::answer\n.* at .*main\.rs:9:/;

before(async () => {
  cpSync(join(import.meta.dirname, 'rust/web'), cwd, { recursive: true });
  mkdirSync(join(home, '.cargo'));
  writeFileSync(join(home, '.cargo/config.toml'), registry.configuration);
  writeFileSync(join(cwd, 'pair.json'), JSON.stringify({ nodes: [server, client] }));
  writeFileSync(join(cwd, 'site.json'), JSON.stringify({ open: 'web:80', nodes: [server] }));
  await project.setUp('rust-oldest');
  await backtab('port add zlib');
});
after(() => {
  registry.close();
  project.remove();
});

test("the project's crates and those of std come from the registry", async () => {
  const output = await backtab('cargo build');
  assert.match(output, new RegExp(`building std for Rust 1\\.${supportedRust.oldest}\\.`));
  assert.match(output, /Downloaded zlib-rs/);
  assert.doesNotMatch(output, /Debian|warning/);
});

test('its tests pass, the linker names an unsupported call, and no dependency is compiled twice', async () => {
  const output = await backtab('cargo test');
  assert.match(output, /ok\. 2 passed/);
  assert.match(output, /calls ptrace\(\), which always fails/);
  assert.doesNotMatch(output, /building std|Compiling (?!web)/);
  await backtab('cargo test --sim --seeds 2');
});

test('the program runs in a cluster file', async () => {
  assert.match(await backtab('up --runtime node pair.json'), backtrace);
});

for (const browser of browserNames) {
  test(`its bundle has backtraces with source lines in ${browser}`, async () => {
    await backtab('bundle site.json site');
    await using visitor = await Visitor.start(browser, join(cwd, 'site'));
    const tab = await visitor.visit(/./);
    assert.match(await tab.shows(/./), backtrace);
  });
}
