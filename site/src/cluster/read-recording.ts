import type { Network } from '../../../shim/src/index.ts';
import type { RecordedLine, RecordedMessage, RecordedNode } from '../raft/recorded.ts';

/** What nodes that run for real say beyond what the simulator does; see docs/guide/raftd.md. */
export interface LiveLine extends Omit<RecordedLine, 'node'> {
  readonly node?: LiveNode;
  /** A message that another node has sent is here. */
  readonly arrival?: RecordedMessage;
  /** A message as it is on the wire, in hexadecimal digits. */
  readonly frame?: { readonly to: number; readonly bytes: string };
  /** How many messages were left out. */
  readonly skipped?: number;
}

/** A node that is up. */
export interface LiveNode extends RecordedNode {
  /** The entry after which the state was as its hash says; 0 if there is none yet. */
  readonly state_at: number;
  readonly keys: number;
  readonly disk_full: boolean;
  readonly clients: number;
  /** Since the node's start. */
  readonly reads: number;
  readonly writes: number;
  readonly syncs: number;
  readonly sync_us: number;
}

/** Where nodes tell of themselves. */
export const HTTP_PORT = 8080;

/**
 * Reads what a node records, from its HTTP port in the tabs' network, until the connection ends.
 *
 * @throws when the connection is lost or cannot be made
 */
export async function* readRecording(net: Network, host: string): AsyncGenerator<LiveLine> {
  const socket = new net.TCPSocket(host, HTTP_PORT);
  const { readable, writable } = await socket.opened;
  const writer = writable.getWriter();
  await writer.write(new TextEncoder().encode(`GET /recording HTTP/1.1\r\nHost: ${host}\r\n\r\n`));
  const reader = readable.pipeThrough(new TextDecoderStream()).getReader();
  try {
    let text = '';
    let isHead = true;
    for (;;) {
      const { value, done } = await reader.read();
      if (done) return;
      text += value;
      if (isHead) {
        const end = text.indexOf('\r\n\r\n');
        if (end < 0) continue;
        text = text.slice(end + 4);
        isHead = false;
      }
      const lines = text.split('\n');
      text = lines.pop() ?? '';
      // cast: the node's own format.
      for (const line of lines) yield JSON.parse(line) as LiveLine;
    }
  } finally {
    reader.cancel().catch(() => undefined);
    writer.abort().catch(() => undefined);
  }
}
