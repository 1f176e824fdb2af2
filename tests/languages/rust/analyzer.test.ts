/** rust-analyzer under `backtab cargo exec`, driven as an editor drives it. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { TARGET } from '../../../builder/rust/compiler.ts';
import { backtabCommand } from '../../../release/installed.ts';
import { temporaryDirectory } from '../../support/sdk.ts';
import { save } from '../../support/watching.ts';
import { CargoProject } from './project.ts';

test('rust-analyzer indexes and checks the code for the target', async (context) => {
  const { folder, env } = new CargoProject(temporaryDirectory(context));
  save(folder, {
    'Cargo.toml': '[package]\nname = "edited"\nedition = "2021"\n',
    'src/lib.rs': '#[cfg(target_vendor = "backtab")]\nstruct InTab;\n',
  });
  const server = spawn(backtabCommand, ['cargo', 'exec', 'rust-analyzer'], { cwd: folder, env });
  context.after(() => server.kill());
  server.stderr.pipe(process.stderr);
  const ended = once(server, 'close');
  let output = '';
  server.stdout.on('data', (bytes) => (output += String(bytes)));
  const send = (message: object): void => {
    const text = JSON.stringify({ jsonrpc: '2.0', ...message });
    server.stdin.write(`Content-Length: ${Buffer.byteLength(text)}\r\n\r\n${text}`);
  };
  const receive = async (pattern: RegExp): Promise<void> => {
    while (!pattern.test(output))
      await Promise.race([once(server.stdout, 'data'), ended.then(() => assert.fail(output))]);
  };

  const params = {
    rootUri: pathToFileURL(folder).href,
    capabilities: { experimental: { serverStatusNotification: true } },
    // Debian's server for macros does not run with this system's libraries.
    initializationOptions: {
      cargo: { target: TARGET },
      procMacro: { enable: false },
      cachePriming: { enable: false },
    },
  };
  send({ id: 'start', method: 'initialize', params });
  send({ method: 'initialized', params: {} });
  await receive(/"quiescent":true/);
  assert.match(output, /"health":"ok","quiescent":true/);
  await receive(/`InTab` is never constructed/);
  send({ id: 'find', method: 'workspace/symbol', params: { query: 'InTab' } });
  await receive(/"id":"find".*[\]}]}/);
  assert.match(output, /"name":"InTab"/);
});
