/** Messages of PostgreSQL's protocol, for the two halves of a floor. */
import type { Socket } from 'node:net';

/** The sizes of a message's type and length. */
const [TYPE, LENGTH] = [1, 4];

export function integer(size: number, value: number): Buffer {
  const bytes = Buffer.alloc(size);
  bytes.writeIntBE(value, 0, size);
  return bytes;
}

/** @param type - empty for the first message of a client */
export function message(type: string, ...parts: readonly (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from(type), integer(LENGTH, LENGTH + body.length), body]);
}

/** The values of a row or of parameters, as text. */
export function textValues(values: readonly unknown[]): Buffer {
  const parts = values.map(String).flatMap((text) => [integer(4, text.length), Buffer.from(text)]);
  return Buffer.concat([integer(2, values.length), ...parts]);
}

/** Calls back with the type of each message that arrives. @param firstType - of one that has none */
export function readTypes(socket: Socket, take: (type: string) => void, firstType = ''): void {
  let input = Buffer.from(firstType);
  socket.on('data', (bytes: Buffer) => {
    input = Buffer.concat([input, bytes]);
    while (input.length >= TYPE + LENGTH && input.length >= TYPE + input.readInt32BE(TYPE)) {
      take(input.toString('latin1', 0, TYPE));
      input = input.subarray(TYPE + input.readInt32BE(TYPE));
    }
  });
}
