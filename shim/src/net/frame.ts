/**
 * The frames that nodes exchange: their layout, and a parser that trusts nothing. All integers are
 * little-endian. Every frame begins with
 *
 *   0 magic 0xB7 · 1 version 1 · 2 type · 3 flags
 *
 * Frames on a node's channel (control frames and datagrams) go on with
 *
 *   4 sender's node id (16) · 20 family (4 or 6) · 21 zero · 22 source port · 24 destination port ·
 *   26 zero (2) · 28 source address (16, an IPv4 address in the first 4) · 44 destination address (16) · 60 …
 *
 * and then SYN: connection token (16), window (u32); DATAGRAM: the payload; UNREACHABLE: nothing
 * (source and destination are those of the datagram it answers).
 *
 * and TRUNK, on a trunk: the sender listens there.
 *
 * The frames of a flow of datagrams, PROBE, TAKEN and SWITCH, go on with
 *
 *   4 sender's node id (16) · 20 count of bytes (u64)
 *
 * Frames on a connection's own channel:
 *
 *   ACCEPT  4 node id (16) · 20 window (u32)
 *   DATA    4 offset (u64) · 12 payload, at least one byte
 *   ACK     4 bytes received (u64) · 12 limit: bytes that may be sent in all (u64); flag FIN when the
 *           sender's FIN has arrived
 *   FIN     4 offset (u64): all bytes there are
 *   RESET   flag REFUSED when nothing listens
 *   PING    asks for an ACK; flag WIDE when the sender could send more than MAX_WINDOW ahead
 *
 * On a trunk, the same frames in bundles: BUNDLE, and then for each frame its connection's
 * token (16), its length (u32) and the frame.
 */

import { hex } from '../hex.ts';
import {
  type Family,
  hostNumber,
  type IpAddress,
  ipv4,
  ipv6,
  isLoopback,
  isUnicast,
  type SocketAddress,
} from './address.ts';

const MAGIC = 0xb7;
const VERSION = 1;

const SYN = 1;
const DATAGRAM = 2;
const UNREACHABLE = 3;
const TRUNK = 4;
const PROBE = 5;
const TAKEN = 6;
const SWITCH = 7;
const ACCEPT = 16;
const DATA = 17;
const ACK = 18;
const FIN = 19;
const RESET = 20;
const PING = 21;
const BUNDLE = 32;

/** Flag of connection frames: sent by the end that accepted. */
const FROM_SERVER = 1;
/** Flag of ACK: the FIN has arrived. Of RESET: nothing listens. Of PING: limits may be wide. */
const MARK = 2;

const CONTROL_HEADER = 60;
const FLOW_FRAME = 28;
/** What comes before the bytes of a DATA frame. */
export const DATA_HEADER = 12;
/** Before each frame of a bundle. */
const ENTRY_HEADER = 20;

/** What every frame begins with. */
export const FRAME_HEADER = 4;

/** What comes before the frame in a bundle of one. */
export const BUNDLE_HEADER = FRAME_HEADER + ENTRY_HEADER;

/**
 * The most bytes of a byte stream in one frame. Browsers move messages of this size fastest: 64 KiB
 * come to about half the bytes per second.
 */
export const MAX_SEGMENT = 256 * 1024;
/** The most bytes of a datagram: what UDP over IPv4 can carry. */
export const MAX_DATAGRAM = 65507;
/** The largest receive window. */
export const MAX_WINDOW = 4 * 1024 * 1024;
/** The largest receive window after the peer's PING with flag WIDE, for links with high latency. */
export const WIDE_WINDOW = 16 * 1024 * 1024;

/** The end of a connection a frame comes from. */
export type Side = 'client' | 'server';

/** Where a control frame or datagram comes from and goes to. */
export interface Route {
  /** The sender's node id, 32 hexadecimal digits. */
  readonly node: string;
  readonly source: SocketAddress;
  readonly destination: SocketAddress;
}

/** A frame on a node's channel. */
export type NodeFrame =
  | (Route & { readonly type: 'syn'; readonly token: string; readonly window: number })
  | (Route & { readonly type: 'datagram'; readonly payload: Uint8Array })
  | (Route & { readonly type: 'unreachable' });

/** The same, or the frame that opens a trunk. */
export type ControlFrame = NodeFrame | (Route & { readonly type: 'trunk' });

const flowCodes = { probe: PROBE, taken: TAKEN, switch: SWITCH } as const;
const flowTypes = ['probe', 'taken', 'switch'] as const;

/** A frame that limits the datagrams in flight between two nodes. */
export interface FlowFrame {
  readonly type: (typeof flowTypes)[number];
  /** The id of the node that posts the frame. */
  readonly node: string;
  /** A position in the flow, in bytes. */
  readonly count: number;
}

/** A frame on a connection's channel. Offsets count the bytes of one direction from 0. */
export type ConnectionFrame =
  | { readonly type: 'accept'; readonly node: string; readonly window: number }
  | { readonly type: 'data'; readonly offset: number; readonly payload: Uint8Array }
  | {
      readonly type: 'ack';
      readonly received: number;
      readonly limit: number;
      readonly fin: boolean;
    }
  | { readonly type: 'fin'; readonly offset: number }
  | { readonly type: 'reset'; readonly refused: boolean }
  | { readonly type: 'ping'; readonly wide: boolean };

/** A SYN: asks the destination for a connection, to be had on the channel named by `token`. */
export function encodeSyn(route: Route, token: string, window: number): ArrayBuffer {
  const view = controlFrame(SYN, route, 20);
  putId(view, CONTROL_HEADER, token);
  view.setUint32(CONTROL_HEADER + 16, window, true);
  return view.buffer;
}

/** A datagram. */
export function encodeDatagram(route: Route, payload: Uint8Array): ArrayBuffer {
  const view = controlFrame(DATAGRAM, route, payload.length);
  new Uint8Array(view.buffer, CONTROL_HEADER).set(payload);
  return view.buffer;
}

/** The answer to a datagram to a port nobody has bound; `route` is the datagram's, but for the node. */
export function encodeUnreachable(route: Route): ArrayBuffer {
  return controlFrame(UNREACHABLE, route, 0).buffer;
}

/** A TRUNK: the node listens on the trunk to the destination's node. Can leave bytes free before it. */
export function encodeTrunk(route: Route, headroom = 0): ArrayBuffer {
  return controlFrame(TRUNK, route, 0, headroom).buffer;
}

/** A PROBE, TAKEN or SWITCH. */
export function encodeFlowFrame({ type, node, count }: FlowFrame): ArrayBuffer {
  const view = newFrame(flowCodes[type], 0, FLOW_FRAME);
  putId(view, 4, node);
  putCount(view, 20, count);
  return view.buffer;
}

// All frames of connections can leave bytes free before them, for beginBundle.

/** An ACCEPT: the connection is established, `window` bytes may be sent. */
export function encodeAccept(node: string, window: number, headroom = 0): ArrayBuffer {
  const view = connectionFrame(ACCEPT, 'server', 0, 24, headroom);
  putId(view, 4, node);
  view.setUint32(20, window, true);
  return view.buffer;
}

/** A DATA frame of `length` bytes, and where to put them. */
export function dataFrame(
  side: Side,
  offset: number,
  length: number,
  headroom = 0,
): { readonly frame: ArrayBuffer; readonly payload: Uint8Array } {
  const frame = new ArrayBuffer(headroom + DATA_HEADER + length);
  beginData(frame, side, offset, headroom);
  return { frame, payload: new Uint8Array(frame, headroom + DATA_HEADER) };
}

/** Makes a DATA frame of bytes that have DATA_HEADER free ones before them, and the headroom. */
export function beginData(frame: ArrayBuffer, side: Side, offset: number, headroom: number): void {
  putDataHeader(new DataView(frame), headroom, side, offset);
}

/** The same for a frame that begins at `at`. */
export function putDataHeader(view: DataView, at: number, side: Side, offset: number): void {
  putHeader(view, DATA, side === 'server' ? FROM_SERVER : 0, at);
  putCount(view, at + 4, offset);
}

/** An ACK: what has been received and what may be sent. */
export function encodeAck(
  side: Side,
  received: number,
  limit: number,
  fin: boolean,
  headroom = 0,
): ArrayBuffer {
  const view = connectionFrame(ACK, side, fin ? MARK : 0, 20, headroom);
  putCount(view, 4, received);
  putCount(view, 12, limit);
  return view.buffer;
}

/** A FIN: the direction ends after `offset` bytes. */
export function encodeFin(side: Side, offset: number, headroom = 0): ArrayBuffer {
  const view = connectionFrame(FIN, side, 0, 12, headroom);
  putCount(view, 4, offset);
  return view.buffer;
}

/** A RESET: the connection is over; `refused` when it never was. */
export function encodeReset(side: Side, refused: boolean, headroom = 0): ArrayBuffer {
  return connectionFrame(RESET, side, refused ? MARK : 0, 4, headroom).buffer;
}

/** A PING: asks whether the other end is there, and may say that this one takes wide limits. */
export function encodePing(side: Side, wide: boolean, headroom = 0): ArrayBuffer {
  return connectionFrame(PING, side, wide ? MARK : 0, 4, headroom).buffer;
}

/**
 * Makes a frame of a connection, which has left BUNDLE_HEADER bytes free before it, a bundle of one.
 *
 * @param token - the connection's, as `bytesOfId` gives it
 * @param headroom - how many bytes stay free before the bundle
 */
export function beginBundle(frame: ArrayBuffer, token: Uint8Array, headroom: number): void {
  const view = new DataView(frame, headroom);
  putHeader(view, BUNDLE, 0);
  putEntry(view, FRAME_HEADER, token, view.byteLength - BUNDLE_HEADER);
}

/**
 * Makes room for another frame at the end of a bundle, or of what is to become one.
 *
 * @param end - of the frames that are there; 0 if there are none
 * @param length - of the frame
 * @returns where it goes
 */
export function extendBundle(
  bundle: DataView,
  end: number,
  token: Uint8Array,
  length: number,
): number {
  if (end === 0) putHeader(bundle, BUNDLE, 0);
  const at = end === 0 ? FRAME_HEADER : end;
  putEntry(bundle, at, token, length);
  return at + ENTRY_HEADER;
}

function putEntry(view: DataView, at: number, token: Uint8Array, length: number): void {
  for (let i = 0; i < 16; i++) view.setUint8(at + i, token[i] ?? 0);
  view.setUint32(at + 16, length, true);
}

/** The bytes of a node id or token. */
export function bytesOfId(id: string): Uint8Array {
  return new Uint8Array(16).map((_, index) => byteOfId(id, index));
}

/** Takes a frame of a bundle: where its token is in `view`, where it is itself, and its length. */
export type BundledFrame = (
  view: DataView<ArrayBuffer>,
  tokenAt: number,
  at: number,
  length: number,
) => void;

/** Hands over the frames in a bundle, which may be any bytes. @returns false if it is no bundle */
export function readBundle(message: unknown, take: BundledFrame): boolean {
  const view = messageView(message);
  if (view === undefined || view.getUint8(2) !== BUNDLE || view.getUint8(3) !== 0) return false;
  const size = view.byteLength;
  let end = FRAME_HEADER;
  while (end + ENTRY_HEADER <= size) end += ENTRY_HEADER + view.getUint32(end + 16, true);
  if (end !== size) return false;
  for (let at = FRAME_HEADER; at < size;) {
    const length = view.getUint32(at + 16, true);
    take(view, at, at + ENTRY_HEADER, length);
    at += ENTRY_HEADER + length;
  }
  return true;
}

/** The control frame or datagram in `message`; undefined for anything that is none. */
export function decodeControlFrame(message: unknown): ControlFrame | undefined {
  const view = messageView(message);
  if (view === undefined || view.getUint8(3) !== 0 || view.byteLength < CONTROL_HEADER)
    return undefined;
  const route = getRoute(view);
  if (route === undefined) return undefined;
  const rest = view.byteLength - CONTROL_HEADER;
  switch (view.getUint8(2)) {
    case SYN: {
      if (rest !== 20) return undefined;
      const window = view.getUint32(CONTROL_HEADER + 16, true);
      if (window > MAX_WINDOW) return undefined;
      return { type: 'syn', ...route, token: getId(view, CONTROL_HEADER), window };
    }
    case DATAGRAM:
      if (rest > MAX_DATAGRAM) return undefined;
      return { type: 'datagram', ...route, payload: new Uint8Array(view.buffer, CONTROL_HEADER) };
    case UNREACHABLE:
      return rest === 0 ? { type: 'unreachable', ...route } : undefined;
    case TRUNK:
      return rest === 0 ? { type: 'trunk', ...route } : undefined;
    default:
      return undefined;
  }
}

/** The flow frame in `message`; undefined for anything that is none. */
export function decodeFlowFrame(message: unknown): FlowFrame | undefined {
  if (!(message instanceof ArrayBuffer) || message.byteLength !== FLOW_FRAME) return undefined;
  const view = messageView(message);
  if (view === undefined || view.getUint8(3) !== 0) return undefined;
  const type = flowTypes.find((each) => flowCodes[each] === view.getUint8(2));
  const count = getCount(view, 20);
  if (type === undefined || count === undefined) return undefined;
  return { type, node: getId(view, 4), count };
}

/** The connection frame in `message`, if it is one and was sent by the end `from`. */
export function decodeConnectionFrame(message: unknown, from: Side): ConnectionFrame | undefined {
  const view = messageView(message);
  return view === undefined ? undefined : readConnectionFrame(view, from);
}

/** The same in `length` bytes from `at` on. */
export function readConnectionFrame(
  view: DataView<ArrayBuffer>,
  from: Side,
  at = 0,
  length = view.byteLength,
): ConnectionFrame | undefined {
  if (!isFrame(view, at, length)) return undefined;
  const flags = view.getUint8(at + 3);
  if ((flags & FROM_SERVER) !== (from === 'server' ? FROM_SERVER : 0)) return undefined;
  const marked = (flags & MARK) !== 0;
  const type = view.getUint8(at + 2);
  const mayBeMarked = type === ACK || type === RESET || type === PING;
  if ((flags & ~(FROM_SERVER | MARK)) !== 0 || (marked && !mayBeMarked)) return undefined;
  switch (type) {
    case DATA: {
      if (length <= DATA_HEADER || length > DATA_HEADER + MAX_SEGMENT) return undefined;
      const offset = getCount(view, at + 4);
      if (offset === undefined) return undefined;
      const payload = new Uint8Array(
        view.buffer,
        view.byteOffset + at + DATA_HEADER,
        length - DATA_HEADER,
      );
      return { type: 'data', offset, payload };
    }
    case ACK: {
      if (length !== 20) return undefined;
      const received = getCount(view, at + 4);
      const limit = getCount(view, at + 12);
      if (received === undefined || limit === undefined) return undefined;
      return { type: 'ack', received, limit, fin: marked };
    }
    case ACCEPT: {
      if (length !== 24 || from !== 'server') return undefined;
      const window = view.getUint32(at + 20, true);
      if (window > MAX_WINDOW) return undefined;
      return { type: 'accept', node: getId(view, at + 4), window };
    }
    case FIN: {
      const offset = length === 12 ? getCount(view, at + 4) : undefined;
      return offset === undefined ? undefined : { type: 'fin', offset };
    }
    case RESET:
      return length === 4 ? { type: 'reset', refused: marked } : undefined;
    case PING:
      return length === 4 ? { type: 'ping', wide: marked } : undefined;
    default:
      return undefined;
  }
}

function connectionFrame(
  type: number,
  side: Side,
  flags: number,
  length: number,
  headroom: number,
): DataView<ArrayBuffer> {
  return newFrame(type, flags | (side === 'server' ? FROM_SERVER : 0), length, headroom);
}

function controlFrame(
  type: number,
  route: Route,
  rest: number,
  headroom = 0,
): DataView<ArrayBuffer> {
  const view = newFrame(type, 0, CONTROL_HEADER + rest, headroom);
  putId(view, 4, route.node);
  view.setUint8(20, route.source.address.family === 'ipv4' ? 4 : 6);
  view.setUint16(22, route.source.port, true);
  view.setUint16(24, route.destination.port, true);
  putAddress(view, 28, route.source.address);
  putAddress(view, 44, route.destination.address);
  return view;
}

function newFrame(
  type: number,
  flags: number,
  length: number,
  headroom = 0,
): DataView<ArrayBuffer> {
  const view = new DataView(new ArrayBuffer(headroom + length), headroom);
  putHeader(view, type, flags);
  return view;
}

function putHeader(view: DataView, type: number, flags: number, at = 0): void {
  view.setUint8(at, MAGIC);
  view.setUint8(at + 1, VERSION);
  view.setUint8(at + 2, type);
  view.setUint8(at + 3, flags);
}

function messageView(message: unknown): DataView<ArrayBuffer> | undefined {
  const view = message instanceof ArrayBuffer ? new DataView(message) : undefined;
  return view !== undefined && isFrame(view) ? view : undefined;
}

function isFrame(view: DataView, at = 0, length = view.byteLength): boolean {
  return length >= FRAME_HEADER && view.getUint8(at) === MAGIC && view.getUint8(at + 1) === VERSION;
}

function getRoute(view: DataView): Route | undefined {
  const version = view.getUint8(20);
  if ((version !== 4 && version !== 6) || view.getUint8(21) !== 0 || view.getUint16(26) !== 0) {
    return undefined;
  }
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const source = getSocketAddress(view, family, 28, 22);
  const destination = getSocketAddress(view, family, 44, 24);
  if (source === undefined || destination === undefined) return undefined;
  const to = destination.address;
  const isForMany = view.getUint8(2) === DATAGRAM && !isUnicast(to) && !isLoopback(to);
  if (hostNumber(source.address) === undefined) return undefined;
  if (hostNumber(to) === undefined && !isForMany) return undefined;
  return { node: getId(view, 4), source, destination };
}

function getSocketAddress(
  view: DataView,
  family: Family,
  addressAt: number,
  portAt: number,
): SocketAddress | undefined {
  const port = view.getUint16(portAt, true);
  const address = getAddress(view, family, addressAt);
  if (port === 0 || address === undefined) return undefined;
  return { address, port };
}

function putAddress(view: DataView, at: number, address: IpAddress): void {
  for (const [index, part] of address.parts.entries()) {
    if (address.family === 'ipv4') view.setUint8(at + index, part);
    else view.setUint16(at + 2 * index, part);
  }
}

function getAddress(view: DataView, family: Family, at: number): IpAddress | undefined {
  if (family === 'ipv6') {
    return ipv6(...Array.from({ length: 8 }, (_, index) => view.getUint16(at + 2 * index)));
  }
  for (let index = 4; index < 16; index++) if (view.getUint8(at + index) !== 0) return undefined;
  return ipv4(
    view.getUint8(at),
    view.getUint8(at + 1),
    view.getUint8(at + 2),
    view.getUint8(at + 3),
  );
}

function putCount(view: DataView, at: number, count: number): void {
  view.setUint32(at, count >>> 0, true);
  view.setUint32(at + 4, Math.floor(count / 2 ** 32), true);
}

/** A u64; undefined when it exceeds what a number holds exactly. */
function getCount(view: DataView, at: number): number | undefined {
  const count = view.getUint32(at + 4, true) * 2 ** 32 + view.getUint32(at, true);
  return Number.isSafeInteger(count) ? count : undefined;
}

function putId(view: DataView, at: number, id: string): void {
  for (let index = 0; index < 16; index++) view.setUint8(at + index, byteOfId(id, index));
}

/** Each connection converts its ids several times, for which `parseInt` is slow. */
function byteOfId(id: string, index: number): number {
  const digit = (code: number): number => (code & 0xf) + 9 * (code >> 6);
  return (digit(id.charCodeAt(2 * index)) << 4) | digit(id.charCodeAt(2 * index + 1));
}

function getId(view: DataView, at: number): string {
  return hex(new Uint8Array(view.buffer, view.byteOffset + at, 16));
}
