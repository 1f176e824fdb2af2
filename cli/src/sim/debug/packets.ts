/** The framing of the GDB remote serial protocol. TCP makes checking the sums needless. */
import type { Socket } from 'node:net';

/** What a debugger sends between packets for Ctrl-C. */
export const INTERRUPT = '\u0003';

/** Longer than any packet that LLDB sends. */
const LONGEST_PACKET = 1 << 20;

/** A packet is `$`, its contents, `#` and a checksum of two digits. */
const TRAILER_LENGTH = '#00'.length;

/** Calls back with the contents of each packet, and with each {@link INTERRUPT}. */
export function readPackets(socket: Socket, onpacket: (packet: string) => void): void {
  let pending = '';
  let acknowledges = true;
  socket.setEncoding('latin1').on('data', (data: string) => {
    const { packets, rest } = splitPackets(pending + data);
    pending = rest;
    for (const packet of packets) {
      if (acknowledges && packet !== INTERRUPT) socket.write('+');
      if (packet === 'QStartNoAckMode') acknowledges = false;
      onpacket(packet);
    }
    if (pending.length > LONGEST_PACKET) socket.destroy();
  });
}

/** Returns the whole packets and interrupts in a text, and the incomplete packet at its end. */
function splitPackets(text: string): { packets: string[]; rest: string } {
  const packets: string[] = [];
  let at = 0;
  while (at < text.length) {
    if (text[at] !== '$') {
      // Other characters between packets are the debugger's acknowledgments.
      if (text[at] === INTERRUPT) packets.push(INTERRUPT);
      at++;
      continue;
    }
    const end = text.indexOf('#', at);
    if (end === -1 || end + TRAILER_LENGTH > text.length) break;
    packets.push(text.slice(at + 1, end));
    at = end + TRAILER_LENGTH;
  }
  return { packets, rest: text.slice(at) };
}

/** Frames ASCII text. */
export function encodePacket(contents: string): string {
  const escaped = contents.replaceAll(
    /[#$*}]/g,
    (sign) => `}${String.fromCharCode(sign.charCodeAt(0) ^ 0x20)}`,
  );
  const sum = Buffer.from(escaped).reduce((total, byte) => (total + byte) % 256, 0);
  return `$${escaped}#${sum.toString(16).padStart(2, '0')}`;
}
