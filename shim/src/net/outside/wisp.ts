/**
 * Wisp, the protocol of gateways (https://github.com/MercuryWorkshop/wisp-protocol): connections and
 * datagram flows over one WebSocket. A packet is one binary message: type (u8), stream (u32,
 * little-endian; 0 for the connection itself), payload.
 *
 * Wisp counts what a client sends in packets, and nothing that a gateway sends; a stream ends in both
 * directions at once. Where both sides have the extension {@link FLOW}, TCP streams have what TCP has;
 * docs/guide/outside.md describes it.
 */
import { requireView } from '../../bytes.ts';
import { JsonValue, list, string } from '../../json.ts';
import { warnOfValue } from '../../lenient-options.ts';
import { splitBatch } from './batches.ts';

/** The types of packets. `batch` belongs to the extension {@link BATCH}, and `end` to {@link FLOW}. */
export const packetType = {
  connect: 1,
  data: 2,
  continue: 3,
  close: 4,
  info: 5,
  batch: 0x42,
  end: 0x46,
} as const;

/** The protocols that a stream can carry. `tls` is TCP to which backtab's gateway adds TLS. */
export const streamType = { tcp: 1, udp: 2, tls: 0x54 } as const;

/** The reasons for closing a stream. `handshake` and `certificate` belong to streams with TLS. */
export const closeReason = {
  voluntary: 0x02,
  network: 0x03,
  invalid: 0x41,
  unreachable: 0x42,
  timeout: 0x43,
  refused: 0x44,
  stalled: 0x47,
  blocked: 0x48,
  throttled: 0x49,
  handshake: 0x54,
  certificate: 0x55,
} as const;

/** A connection that was not made. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  /** One of {@link closeReason}. */
  readonly reason: number;

  constructor(reason: number, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** The end of a gateway's URL by which a node is told to use it for `https:`. */
export const TLS_SUFFIX = '/tls/';

/** The ID of the Wisp extension that announces UDP support. */
export const UDP = 0x01;

/** The ID of the extension that adds backpressure in both directions and half-close to TCP streams. */
export const FLOW = 0x46;

/** The ID of the extension that lets one WebSocket message hold several packets. */
export const BATCH = 0x42;

/** The maximum bytes in flight from the client on one stream with {@link FLOW}. */
export const FLOW_WINDOW = 256 * 1024;

/** The bytes that a datagram takes of a UDP stream's window with {@link FLOW}. */
export function datagramCost(payload: Uint8Array): number {
  return payload.length + 256;
}

/** The WebSocket subprotocol that requests Wisp version 2, which has extensions. */
export const VERSION_2 = 'wisp-v2';

const HEADER = 5;

/** Any other value would silently become 0. */
function checkNumber(name: string, given: unknown): void {
  if (Number.isInteger(given) || (typeof given === 'string' && /^\d+$/.test(given))) return;
  warnOfValue('backtab/gateway', new JsonValue(given, [name]), (value) => {
    throw value.wrong('an integer');
  });
}

function emptyPacket(type: number, stream: number, length: number): Uint8Array<ArrayBuffer> {
  checkNumber('type', type);
  checkNumber('stream', stream);
  if (!Number.isInteger(length)) throw new JsonValue(length, ['length']).wrong('an integer');
  const packet = new Uint8Array(HEADER + length);
  packet[0] = type;
  // Without a DataView, for which an engine moves a small array out of its heap.
  for (let byte = 0; byte < 4; byte++) packet[1 + byte] = stream >>> (8 * byte);
  return packet;
}

/** Allocates a packet with an empty payload of `length` bytes, which the caller fills. */
export function newPacket(
  type: number,
  stream: number,
  length: number,
): { readonly packet: Uint8Array<ArrayBuffer>; readonly payload: Uint8Array<ArrayBuffer> } {
  const packet = emptyPacket(type, stream, length);
  return { packet, payload: packet.subarray(HEADER) };
}

/** Builds a packet with a copy of the payload. */
export function packetOf(
  type: number,
  stream: number,
  bytes: ArrayLike<number> | ArrayBufferLike | ArrayBufferView | string = [],
): Uint8Array<ArrayBuffer> {
  const given = typeof bytes === 'string' ? new TextEncoder().encode(bytes) : bytes;
  const isList = typeof given === 'object' && 'length' in Object(given);
  // cast: it has a length.
  const payload = isList ? (given as ArrayLike<number>) : requireView('bytes', given);
  const packet = emptyPacket(type, stream, payload.length);
  packet.set(payload, HEADER);
  return packet;
}

/** Builds a packet whose payload is one 32-bit unsigned integer. */
export function packetOfNumber(
  type: number,
  stream: number,
  value: number,
): Uint8Array<ArrayBuffer> {
  checkNumber('value', value);
  const { packet, payload } = newPacket(type, stream, 4);
  numbersOf(payload).setUint32(0, value, true);
  return packet;
}

/** Asks for a connection, or for a flow of datagrams. */
export function connectPacket(
  stream: number,
  type: number,
  host: string,
  port: number,
): Uint8Array<ArrayBuffer> {
  checkNumber('type', type);
  checkNumber('port', port);
  warnOfValue('connectPacket', new JsonValue(host, ['host']), string);
  return packetOf(packetType.connect, stream, [
    type,
    port & 0xff,
    port >> 8,
    ...new TextEncoder().encode(host),
  ]);
}

/** Builds the `info` packet that lists the supported extensions, without metadata. */
export function infoPacket(extensions: readonly number[]): Uint8Array<ArrayBuffer> {
  list(({ raw }) => checkNumber('extensions', raw))(new JsonValue(extensions, ['extensions']));
  const payload = [2, 0, ...extensions.flatMap((id) => [id, 0, 0, 0, 0])];
  return packetOf(packetType.info, 0, payload);
}

/** A received packet. */
export interface Packet {
  /** One of {@link packetType}. */
  readonly type: number;
  /** The stream ID, or 0 for the connection itself. */
  readonly stream: number;
  /** The bytes after the header. */
  readonly payload: Uint8Array<ArrayBuffer>;
}

/** Parses a WebSocket message. Returns `undefined` if it is too short. */
export function parsePacket(message: Uint8Array<ArrayBuffer> | ArrayBuffer): Packet | undefined {
  // cast: a view of the same buffer.
  const bytes = requireView('message', message) as Uint8Array<ArrayBuffer>;
  const [type] = bytes;
  if (type === undefined || bytes.length < HEADER) return undefined;
  return { type, stream: numbersOf(bytes).getUint32(1, true), payload: bytes.subarray(HEADER) };
}

/** Parses a WebSocket message that may be a batch. Malformed packets are left out. */
export function packetsIn(message: Uint8Array<ArrayBuffer> | ArrayBuffer): Packet[] {
  const packet = parsePacket(message);
  if (packet?.type !== packetType.batch) return packet === undefined ? [] : [packet];
  return (splitBatch(packet.payload) ?? []).map(parsePacket).filter((each) => each !== undefined);
}

/** Parses a payload that is one 32-bit unsigned integer. Returns `undefined` for any other payload. */
export function numberIn(payload: Uint8Array): number | undefined {
  const bytes = requireView('payload', payload);
  return bytes.length === 4 ? numbersOf(bytes).getUint32(0, true) : undefined;
}

/** Parses the payload of a `connect` packet. Returns `undefined` if it is malformed. */
export function parseConnect(
  payload: Uint8Array,
): { readonly type: number; readonly host: string; readonly port: number } | undefined {
  const bytes = requireView('payload', payload);
  const [type] = bytes;
  if (type === undefined || bytes.length < 4) return undefined;
  const host = new TextDecoder().decode(bytes.subarray(3));
  return { type, host, port: numbersOf(bytes).getUint16(1, true) };
}

/** Returns the extension IDs in the payload of an `info` packet, or `undefined` if it is malformed. */
export function parseInfo(payload: Uint8Array): ReadonlySet<number> | undefined {
  const extensions = new Set<number>();
  const bytes = requireView('payload', payload);
  for (let at = 2; at < bytes.length;) {
    const rest = bytes.subarray(at);
    const [id] = rest;
    if (id === undefined || rest.length < HEADER) return undefined;
    extensions.add(id);
    at += HEADER + numbersOf(rest).getUint32(1, true);
  }
  return extensions;
}

function numbersOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Whoever uses a stream of the gateway. */
export interface StreamUser {
  /** Whether it wants a stream of bytes, not datagrams. */
  readonly isStream: boolean;
  /** The gateway can be asked to connect the stream. `hasFlow` says whether it has {@link FLOW}. */
  ready(stream: GatewayStream, hasFlow: boolean): void;
  /** A packet of the stream has arrived; none of type `close`. */
  receive(packet: Packet): void;
  /** The stream is over: the gateway has closed it, or is lost. */
  closed(reason: number): void;
}

/** One stream, as its user holds it. After its end nothing here does anything. */
export interface GatewayStream {
  readonly id: number;
  send(packet: Uint8Array<ArrayBuffer>): void;
  /** Ends both directions at once. */
  close(): void;
  /** Lets go of a stream that both sides have ended. */
  forget(): void;
}
