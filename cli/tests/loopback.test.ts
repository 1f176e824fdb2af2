/** The ways between this machine's loopback and a program's own. */
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { before, test, type TestContext } from 'node:test';
import { toolchain } from '../../builder/checkout.ts';
import { backtabCommand } from '../../release/installed.ts';
import { driverFor, runOk } from '../../tests/support/sdk.ts';
import { freePort } from '../../shim/src/net/testing/ports.ts';
import { save, Watching } from '../../tests/support/watching.ts';
import { scratch } from './built-tool.ts';

const source = join(import.meta.dirname, 'programs/greeter.c');
before(() => runOk(driverFor(source), [source, '-o', join(scratch, 'app.wasm')]));

async function serve(context: TestContext, options: string, address: string) {
  const port = await freePort();
  const published = `--publish ${port}:80 --publish ${port}:80/udp --profile profile`;
  const tool = new Watching(context, scratch, `run ${published} ${options} app.wasm ${address}`);
  await tool.says('ready');
  const udp = createSocket('udp4');
  udp.unref();
  return { tool, port, udp };
}

for (const place of ['node', 'browser', 'node --watch', 'browser --faults']) {
  test(`a refused client of a published port is explained (${place})`, async (context) => {
    const { tool, port } = await serve(context, `--runtime ${place}`, '127.0.0.1');
    const answer = text(connect(port, '127.0.0.1')).catch(() => '');
    await tool.says('listens on 127.0.0.1:80', '--expose-loopback');
    await tool.end('SIGHUP');
    assert.equal(await answer, '');
    assert.equal(tool.output.split('--expose-loopback').length, 2);
  });

  for (const address of ['127.0.0.1', '::1']) {
    test(`--expose-loopback reaches ${address} (${place})`, async (context) => {
      const { port, udp } = await serve(context, `--expose-loopback --runtime ${place}`, address);
      // Datagrams are lost until the port is open.
      const asking = setInterval(() => udp.send('?', port, '127.0.0.1'), 50);
      context.after(() => clearInterval(asking));
      assert.equal(String((await once(udp, 'message'))[0]), 'hello');
      assert.equal(await text(connect(port, '127.0.0.1')), 'hello');
    });
  }
}

const commands = ['make -s', 'run --runtime node app.wasm', 'run --profile profile app.wasm'];
for (const command of commands) {
  test(`"${command}" reaches the servers of "with", and no other`, async (context) => {
    const [given, other] = [await greeter(context), await greeter(context)];
    save(scratch, {
      Makefile: 'all:; chmod +x app.wasm && ./app.wasm',
      'server.mjs': `export const start = () => ({
        url: 'greet://127.0.0.1:${given}', env: { GIVEN: '${given}', OTHER: '${other}' },
        exited: new Promise(() => {}), logs: () => '', stop: async () => {} });`,
    });
    const inner = [process.execPath, backtabCommand, ...command.split(' ')];
    const args = [backtabCommand, 'with', './server.mjs', '--', ...inner];
    const env = { BACKTAB_TOOLCHAIN: toolchain };
    const { stdout } = await runOk(process.execPath, args, { cwd: scratch, env });
    assert.equal(stdout, 'hello\nrefused\n');
  });
}

async function greeter(context: TestContext): Promise<number> {
  const server = createServer((socket) => socket.on('error', () => undefined).end('hello'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.after(() => server.close());
  return (server.address() as { port: number }).port;
}
