import type { Connection } from '../tcp/connection.ts';

/**
 * What moves frames between nodes. A carrier delivers each frame posted on a channel to every
 * other open channel object of the same name, never to the one it was posted on, at most once, in
 * the order posted on that object. It may delay frames; it never alters them. What arrives is not
 * trusted: any script of the origin can post on any channel.
 */
export interface Carrier {
  /** The receive buffer that connections need here to be fast, in bytes, if it is not the usual one. */
  readonly receiveBufferSize?: number;
  /**
   * Whether only frames tell if a connection to this host number is refused, as on a real network.
   * Otherwise the directory is asked too.
   */
  answersFor?(host: number): boolean;
  /**
   * Whether frames for this host number queue without limit while its node does not take them. The
   * sender of datagrams then sets the limit.
   */
  queuesWithoutLimit?(host: number): boolean;
  /** Whether injected faults may hold frames back. Datagrams then stay on the node's channel. */
  hasFaults?(): boolean;
  /** Takes each connection to another node as it is established, and may take over its timers. */
  established?(token: string, connection: Connection): void;
  /**
   * Opens the channel `name`.
   *
   * @param receive - called with each message, never before `open` has returned; a message that
   *   is no ArrayBuffer was not posted by this layer
   */
  open(name: string, receive: (message: unknown) => void): Channel;
}

/** One open channel. */
export interface Channel {
  /**
   * How many bytes of a buffer that is posted now come before the frame, for what the carrier puts
   * there; none unless it says so.
   */
  readonly headroom?: number;
  /** Posts one frame. The buffer is the carrier's from then on: the caller neither reads nor writes it. */
  post(frame: ArrayBuffer): void;
  /**
   * Closes the channel: nothing is delivered any more; frames already posted still arrive. Later frames
   * are dropped, because a kill can close a channel in the middle of the work that posts them.
   */
  close(): void;
}

/** A frame in a buffer that leaves bytes free before it. */
export function withHeadroom(frame: ArrayBuffer, headroom: number): ArrayBuffer {
  if (headroom === 0) return frame;
  const bytes = new Uint8Array(headroom + frame.byteLength);
  bytes.set(new Uint8Array(frame), headroom);
  return bytes.buffer;
}
