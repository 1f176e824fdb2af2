/** gRPC, protobuf and Abseil from their unchanged sources, with a server in a tab. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { toolchain } from '../../../builder/checkout.ts';
import { choosePort } from '../../../cli/src/browser/host/profile.ts';
import { backtabCommand } from '../../../release/installed.ts';
import { runOk } from '../../support/sdk.ts';
import { Tool } from '../../support/tool.ts';
import { browserSetting } from '../../support/settings.ts';
import { buildProject, unpackSource, vendored } from './vendoring.ts';

// c-ares 1.18 asks for CMake 3.1, which CMake 4 refuses.
process.env['CMAKE_POLICY_VERSION_MINIMUM'] = '3.5';

const submodules = {
  'abseil-cpp': 'abseil',
  'cares/cares': 'c-ares/bookworm',
  protobuf: 'protobuf',
  re2: 're2',
};

async function addDependencies(): Promise<void> {
  const thirdParty = join(vendored('grpc'), 'third_party');
  for (const [folder, source] of Object.entries(submodules))
    await unpackSource(source, join(thirdParty, folder));
  // gRPC would download this one, which only its own tests use.
  mkdirSync(join(thirdParty, 'opencensus-proto/src'));
  await runOk(backtabCommand, ['port', 'add', 'openssl', 'zlib']);
}

test('a gRPC server runs in a tab', async (t) => {
  const built = await buildProject('grpc', ['grpc'], addDependencies);
  const tool = new Tool(browserSetting());
  t.after(() => tool.dispose());
  const port = await choosePort();
  const node = (name: string) => ['--name', name, join(built, `${name}.wasm`)];
  const server = tool.start(['--publish', `${port}:50051`, ...node('server'), '0.0.0.0:50051']);
  await server.printed(/^listening/);

  await t.test('a client in another tab makes each kind of call', async () => {
    const client = [...node('client'), 'server:50051'];
    const { stdout, stderr, status } = await tool.run(client);
    const expected = `root: 7
root: negative
count: 10005050
sum: 5050
double: ${2 ** 40}
deadline: Deadline Exceeded
`;
    assert.deepEqual([stdout, status], [expected, 0], stderr);
  });

  await t.test('a native client finds the service by reflection, and streams', async () => {
    const call = async (method: string, ...values: number[]) => {
      const data = values.map((value) => JSON.stringify({ value })).join('');
      const args = ['-plaintext', '-d', data, `127.0.0.1:${port}`, `Numbers/${method}`];
      const { stdout } = await runOk(join(toolchain, 'grpc/bin/grpcurl'), args);
      return stdout.match(/\d+/g)?.map(Number);
    };
    assert.deepEqual(await call('Count', 3), [1, 2, 3]);
    assert.deepEqual(await call('Sum', 1, 2, 3), [6]);
    assert.deepEqual(await call('Double', 1, 2 ** 40), [2, 2 ** 41]);
    await assert.rejects(call('Root', -1), /InvalidArgument/);
  });

  await t.test('it shuts down', async () => {
    server.child.kill('SIGTERM');
    const { status, stderr } = await server.finished;
    assert.equal(status, 0, stderr);
  });
});
