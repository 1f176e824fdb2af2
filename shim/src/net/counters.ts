/** Counters of what a node has dropped or retried since it started. */
export interface Counters {
  /** Messages that are not valid frames, or that arrived on the wrong channel. */
  badFrames: number;
  /** Frames for an unknown address or port, or from an unknown end of a connection. */
  misdirectedFrames: number;
  /** Frames from a node that is known to be dead. */
  framesFromDead: number;
  /** Frames that break the rules of the connection they belong to. */
  protocolViolations: number;
  /** Handshakes that found a full backlog, or a listener that was just starting. */
  handshakesDropped: number;
  /** Handshakes to a port where nothing listens. */
  handshakesRefused: number;
  /** Handshakes that were retransmitted because no answer arrived. */
  handshakesRepeated: number;
  /** Datagrams that found a full receive buffer, or were not sent because their receiver is behind. */
  datagramsDropped: number;
}

/** Counters that stand at 0. */
export function newCounters(): Counters {
  return {
    badFrames: 0,
    misdirectedFrames: 0,
    framesFromDead: 0,
    protocolViolations: 0,
    handshakesDropped: 0,
    handshakesRefused: 0,
    handshakesRepeated: 0,
    datagramsDropped: 0,
  };
}
