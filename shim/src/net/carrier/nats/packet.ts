/**
 * What nodes on different machines send each other through a NATS server: packets that number the
 * frames from one node to another, and say which have arrived. All integers are little-endian.
 *
 *   0 magic 0xB7 · 1 version 1 · 2 type · 3 flags · 4 sender's node id (16) · 20 link (u32) ·
 *   24 the receiver's link (u32) · 28 number (u64) · 36 …
 *
 *   FRAME  36 length of the channel's name (u16) · the name · the frame
 *   ACK    36 window (u32)
 *   PROBE  nothing
 */
import { hex } from '../../../hex.ts';
import { bytesOfId } from '../../frame.ts';

const MAGIC = 0xb7;
const VERSION = 1;
const FRAME = 48;
const ACK = 49;
const PROBE = 50;

/** Flags of ACK: what was sent beyond it has to be sent again; the link is over. */
const AGAIN = 1;
const OVER = 2;

const HEADER = 36;
const NAME_LENGTH = 2;

interface Numbered {
  /** The node that sent it. */
  readonly from: string;
  /**
   * The sender's end of the link; in an ACK the end that it answers. A node that begins anew with
   * another one takes a new number.
   */
  readonly link: number;
  /** The receiver's end, as far as the sender knows it, or 0. */
  readonly to: number;
  /** FRAME: its place in the link, from 0. ACK: how many have arrived. PROBE: how many were sent. */
  readonly number: number;
}

/** What is no frame. The link of an ACK is the one that it answers. */
type Control = Numbered &
  (
    | {
        readonly type: 'ack';
        /** How many bytes may be in flight. */
        readonly window: number;
        readonly again: boolean;
        readonly over: boolean;
      }
    | { readonly type: 'probe' }
  );

/** A packet that has arrived. */
export type Packet =
  | Control
  | (Numbered & { readonly type: 'frame'; readonly channel: string; readonly frame: ArrayBuffer });

/** A packet to be sent. */
export type OutgoingPacket =
  | Control
  | (Numbered & {
      readonly type: 'frame';
      readonly channel: string;
      /** The frame, after as many bytes as `headroomOf` says, where the packet's header comes. */
      readonly buffer: ArrayBuffer;
    });

/** How many bytes a packet has before a frame on a channel, whose name is all ASCII. */
export function headroomOf(channel: string): number {
  return HEADER + NAME_LENGTH + channel.length;
}

function begin(
  type: number,
  { from, link, to, number }: Numbered,
  buffer: ArrayBuffer,
): DataView<ArrayBuffer> {
  const view = new DataView(buffer);
  view.setUint8(0, MAGIC);
  view.setUint8(1, VERSION);
  view.setUint8(2, type);
  new Uint8Array(view.buffer, 4).set(bytesOfId(from));
  view.setUint32(20, link, true);
  view.setUint32(24, to, true);
  view.setBigUint64(28, BigInt(number), true);
  return view;
}

/** Encodes any packet: one with a frame where that is. */
export function encodePacket(packet: OutgoingPacket): Uint8Array<ArrayBuffer> {
  switch (packet.type) {
    case 'frame': {
      const { channel, buffer } = packet;
      begin(FRAME, packet, buffer).setUint16(HEADER, channel.length, true);
      const bytes = new Uint8Array(buffer);
      new TextEncoder().encodeInto(channel, bytes.subarray(HEADER + NAME_LENGTH));
      return bytes;
    }
    case 'ack': {
      const view = begin(ACK, packet, new ArrayBuffer(HEADER + 4));
      view.setUint8(3, (packet.again ? AGAIN : 0) | (packet.over ? OVER : 0));
      view.setUint32(HEADER, packet.window, true);
      return new Uint8Array(view.buffer);
    }
    case 'probe':
      return new Uint8Array(begin(PROBE, packet, new ArrayBuffer(HEADER)).buffer);
  }
}

/** Decodes what has arrived; undefined for what is no packet. */
export function decodePacket(bytes: Uint8Array): Packet | undefined {
  if (bytes.length < HEADER) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view.getUint8(0) !== MAGIC || view.getUint8(1) !== VERSION) return undefined;
  const type = view.getUint8(2);
  const flags = view.getUint8(3);
  const number = Number(view.getBigUint64(28, true));
  if (!Number.isSafeInteger(number)) return undefined;
  const from = hex(bytes.subarray(4, 20));
  const numbered = { from, link: view.getUint32(20, true), to: view.getUint32(24, true), number };
  if (type === FRAME && flags === 0 && bytes.length >= HEADER + NAME_LENGTH) {
    const start = HEADER + NAME_LENGTH + view.getUint16(HEADER, true);
    if (start > bytes.length) return undefined;
    const channel = new TextDecoder().decode(bytes.subarray(HEADER + NAME_LENGTH, start));
    // A copy: what the channel gets is a buffer of its own, as from any carrier.
    const frame = new Uint8Array(bytes.subarray(start)).buffer;
    return { ...numbered, type: 'frame', channel, frame };
  }
  if (type === ACK && flags <= (AGAIN | OVER) && bytes.length === HEADER + 4) {
    const window = view.getUint32(HEADER, true);
    const again = (flags & AGAIN) !== 0;
    return { ...numbered, type: 'ack', window, again, over: (flags & OVER) !== 0 };
  }
  if (type === PROBE && flags === 0 && bytes.length === HEADER) {
    return { ...numbered, type: 'probe' };
  }
  return undefined;
}
