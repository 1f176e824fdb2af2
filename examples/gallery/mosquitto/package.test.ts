import assert from 'node:assert/strict';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setDiskDirectory, spawn } from 'backtab/node';
import type * as Mosquitto from '../../../servers/src/mosquitto.ts';
import { ServerProject } from '../../../servers/testing.ts';
import { answerInPage } from '../package-in-page.ts';
import { buildProgram } from '../testing.ts';

buildProgram('mosquitto');

test('the package @backtab/mosquitto', async () => {
  using project = new ServerProject();
  const { start } = await project.load<typeof Mosquitto>('mosquitto');
  setDiskDirectory(join(project.directory, 'disks'));
  const client = (name: string, { node }: Mosquitto.Server, ...args: string[]): Promise<string> => {
    const program = join(import.meta.dirname, `../../../build/gallery/mosquitto_${name}.wasm`);
    return text(
      spawn({ program, args: ['-h', node.name, '-t', 'room', '-q', '1', ...args] }).stdout,
    );
  };
  await using first = await start({ disk: 'broker' });
  await client('pub', first, '--retain', '-m', '21');
  await first.stop();
  await using second = await start({ disk: 'broker' });
  assert.equal(await client('sub', second, '-C', '1'), '21\n');
});

test('@backtab/mosquitto runs in a page', async (t) => {
  const answer = await answerInPage(t, 'mosquitto', '\x10\x0c\0\x04MQTT\x04\x02\0\x3c\0\0');
  // A CONNACK that accepts the CONNECT.
  assert.equal(answer, '\x20\x02\0\0');
});
