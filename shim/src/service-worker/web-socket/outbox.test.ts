import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealHost } from '../../host/real-host.ts';
import { bytesOf } from '../../net/testing/sockets.ts';
import type { Connection } from '../../net/tcp/connection.ts';
import { closeCodes, closePayload, opcodes } from './frames.ts';
import { Outbox } from './outbox.ts';

/**
 * Resolves to the opcodes of the frames that leave when a page sends a message and is then left.
 *
 * @param afterWrite - runs within the first write, when its bytes have left
 */
async function lastFrames(afterWrite: () => void): Promise<number[]> {
  const written: number[] = [];
  const tcp = {
    sendable: () => 1024,
    send([head = 0]: Uint8Array): void {
      if (written.push(head & 0x0f) === 1) afterWrite();
    },
  };
  // cast: an outbox that always has room uses nothing else.
  const outbox = new Outbox(new RealHost(), tcp as unknown as Connection);
  const sending = outbox.send(opcodes.text, bytesOf('bye'), () => undefined);
  outbox.discard();
  outbox.close(closePayload(closeCodes.goingAway, ''));
  await Promise.allSettled([sending]);
  return written;
}

test("a page's last message leaves before its Close frame", async () => {
  assert.deepEqual(await lastFrames(() => undefined), [opcodes.text, opcodes.close]);
});

test('a message is not sent again after the browser has aborted the script that wrote it', async () => {
  const abort = (): never => {
    throw new Error('aborted');
  };
  assert.deepEqual(await lastFrames(abort), [opcodes.text]);
});
