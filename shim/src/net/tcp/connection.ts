import type { Host } from '../../host/host.ts';
import { Invariants } from '../../invariant.ts';
import type { SocketAddress } from '../address.ts';
import { ByteQueue } from './byte-queue.ts';
import { NetError, type NetErrno } from '../errors.ts';
import { MAX_SEGMENT, MAX_WINDOW, WIDE_WINDOW } from '../frame.ts';
import { Outbox } from '../carrier/outbox.ts';
import { condition, type Readiness, Signal } from '../readiness.ts';
import type { TcpOptions } from './options.ts';
import { turnEndOf } from './turn.ts';

/** The way from one end of a connection to the other. What is sent arrives once and in order. */
export interface Wire {
  /** Whether what is sent arrives within the call, so that collecting small writes gains nothing. */
  readonly immediate: boolean;
  /** How many bytes are best left free before those of a frame; none unless it says so. */
  readonly headroom?: number;
  /** All bytes that were sent have arrived: what follows may take another way. */
  settled?(): void;
  /** Sends bytes that the caller keeps. */
  data(offset: number, bytes: Uint8Array): void;
  /** Sends the first `length` bytes of an outbox, taking them out. */
  dataFrom(offset: number, outbox: Outbox, length: number): void;
  ack(received: number, limit: number, fin: boolean): void;
  fin(offset: number): void;
  reset(): void;
  /** Asks for an ACK; `wide` when its limit may be more than MAX_WINDOW ahead. */
  ping(wide: boolean): void;
  /** Nothing is sent or received any more. */
  close(): void;
}

/** How long the peer may leave unacknowledged what it was sent, in ticks of a second. */
const STALL_TICKS = 60;

/** How long a connection that its program has closed waits for the peer's end, in ticks of a second. */
const ORPHAN_TICKS = 60;

/** How long an exiting node waits for a peer that reads nothing, in ticks of a second. */
const UNREAD_TICKS = 60;

/** What a connection tells the stack it belongs to. */
export interface ConnectionOwner {
  readonly host: Host;
  /** Those of the stack. A connection without one has its own. */
  readonly invariants?: Invariants;
  /** The connection is over on both ends; nothing of it is left to do. */
  ended(connection: Connection): void;
  /** The peer took something, or the connection ended. */
  progressed(): void;
  /** The peer broke the protocol. */
  violated(): void;
}

/**
 * One end of an established TCP connection: two byte streams under credits.
 *
 * Each end tells the other a limit, the number of bytes it may send in all; it lies one receive
 * buffer beyond what the program has read. The carrier loses and repeats nothing, so offsets only
 * check: a gap or a repetition ends the connection, as does more than the limit allows.
 */
export class Connection {
  readonly local: SocketAddress;
  readonly remote: SocketAddress;
  /** Bytes to read, the end of them, or an error. */
  readonly readable: Readiness;
  /** Room for bytes to send, or an error. */
  readonly writable: Readiness;
  /**
   * Whether the connection has failed before the peer ended its stream, or with bytes that had not
   * been sent; `sendable` says why. Any other failure, such as the end of a node that has closed its
   * connections, loses nothing.
   */
  readonly lost: Readiness;
  /** Whether the connection has failed in any way. */
  readonly failed: Readiness;
  /** Replaces the timers of {@link tick} until the program closes the connection. */
  ontick: (() => void) | undefined;

  readonly #owner: ConnectionOwner;
  readonly #invariants: Invariants;
  readonly #options: TcpOptions;
  readonly #atTurnEnd: (callback: () => void) => void;
  #wire: Wire | undefined;
  #error: NetErrno | undefined;
  #isLost = false;
  readonly #lost = new Signal();
  /** Whether the program has let go of the connection. */
  #closed = false;
  #ended = false;

  readonly #inbox = new ByteQueue();
  readonly #inboxChanged = new Signal();
  #received = 0;
  /** Received bytes that are not the program's to read any more. */
  #consumed = 0;
  #receiveLimit: number;
  /** For assertions: the limit that the peer was last told. */
  #toldLimit: number;
  /** How far ahead of what has arrived the peer takes limits. */
  #mostAhead = MAX_WINDOW;
  #finReceived = false;
  #receiveShut = false;
  #refusesMore = false;

  readonly #outbox: Outbox;
  readonly #outboxChanged = new Signal();
  /** For assertions: the bytes that {@link send} has taken. */
  #written = 0;
  #sent = 0;
  #sendLimit: number;
  /** Whether a PING has told the peer that this end accepts a window of up to WIDE_WINDOW. */
  #announcedWideWindow = false;
  #acknowledged = 0;
  #sendShut = false;
  #finSent = false;
  #finAcknowledged = false;
  /** Whether something was sent in this turn of the event loop, so that more may wait for its end. */
  #sentThisTurn = false;

  /** Whether an ACK arrived since the last tick; seconds without one while the peer owes it. */
  #progressed = false;
  #stalled = 0;
  /** Seconds in which only the peer's end of the stream was missing. */
  #orphaned = 0;
  /** Seconds in which the peer has read nothing; undefined while that may last for ever. */
  #unread: number | undefined;
  /** Whether a frame arrived since the last tick; seconds of silence; probes sent in it. */
  #heard = true;
  #silence = 0;
  #probes = 0;

  /**
   * @param options - shared with the socket: later changes count
   * @param receiveLimit - how much the peer has been told it may send
   * @param sendLimit - how much the peer has told it may be sent
   */
  constructor(
    owner: ConnectionOwner,
    local: SocketAddress,
    remote: SocketAddress,
    options: TcpOptions,
    receiveLimit: number,
    sendLimit: number,
  ) {
    this.#owner = owner;
    this.#invariants = owner.invariants ?? new Invariants(owner.host, () => this.abandon());
    this.#outbox = new Outbox(owner.host);
    this.#atTurnEnd = turnEndOf(owner.host);
    this.local = local;
    this.remote = remote;
    this.#options = options;
    this.#receiveLimit = this.#toldLimit = receiveLimit;
    this.#sendLimit = sendLimit;
    this.readable = condition(
      () =>
        this.#inbox.length > 0 ||
        this.#finReceived ||
        this.#receiveShut ||
        this.#error !== undefined,
      this.#inboxChanged,
    );
    this.writable = condition(
      () => this.#sendShut || this.#error !== undefined || this.#room() > 0,
      this.#outboxChanged,
    );
    this.lost = condition(() => this.#isLost, this.#lost);
    this.failed = condition(() => this.#error !== undefined, this.#inboxChanged);
  }

  /** Gives the connection its way to the peer; before anything else. */
  attach(wire: Wire): void {
    this.#wire = wire;
    this.#outbox.headroom = wire.headroom ?? 0;
  }

  /** Puts another wire in front of the attached one, and returns it. */
  wrap<Wrapper extends Wire>(wrapper: (wire: Wire) => Wrapper): Wrapper {
    if (this.#wire === undefined) throw new Error('the connection has no wire yet');
    const wire = wrapper(this.#wire);
    this.#wire = wire;
    return wire;
  }

  /** The options that the connection obeys. */
  get options(): TcpOptions {
    return this.#options;
  }

  // What the program does.

  /**
   * How many bytes can be read now: 0 while there are none yet, -1 at the end of the stream (the
   * peer has sent everything, or receiving was shut down).
   *
   * @throws NetError ECONNRESET or ETIMEDOUT once everything that arrived before has been read
   */
  available(): number {
    if (this.#invariants.broken) throw this.#failure('ENETDOWN');
    if (this.#inbox.length > 0) return this.#inbox.length;
    if (this.#finReceived || this.#receiveShut) return -1;
    if (this.#error !== undefined) throw this.#failure(this.#error);
    return 0;
  }

  /** Reads as many bytes as there are and `into` holds; returns their number. */
  receive(into: Uint8Array): number {
    const count = this.#inbox.take(into);
    this.#consume(count);
    return count;
  }

  /**
   * How many bytes may be sent now; 0 while the peer takes no more.
   *
   * @throws NetError EPIPE after sending was shut down, ECONNRESET or ETIMEDOUT when the
   *   connection is lost
   */
  sendable(): number {
    if (this.#error !== undefined) throw this.#failure(this.#error);
    if (this.#sendShut) throw this.#failure('EPIPE');
    return this.#room();
  }

  /** Whether sending was shut down, by the program or by its close. */
  get isSendShut(): boolean {
    return this.#sendShut;
  }

  /**
   * Sends bytes, at most as many as `sendable` said. They are copied before this returns.
   *
   * The first bytes after a pause leave at once; what follows in the same turn of the event loop
   * is collected into larger frames.
   *
   * @throws NetError as `sendable` does
   */
  send(bytes: Uint8Array): void {
    this.sendable();
    if (bytes.length === 0) return;
    const position = this.#written;
    const wire = this.#wire;
    if (this.#outbox.length === 0 && this.#acknowledged === this.#sent) this.#settle();
    const worthIt =
      wire?.immediate === true || !this.#sentThisTurn || bytes.length >= MAX_SEGMENT / 2;
    // Before anything is sent, so that the rest is handed over before a trunk sends its bundle.
    if (!this.#sentThisTurn && wire?.immediate !== true) {
      this.#sentThisTurn = true;
      this.#atTurnEnd(this.#endTurn);
    }
    let start = 0;
    if (wire !== undefined && this.#outbox.length === 0 && worthIt) {
      const end = Math.min(bytes.length, this.#credit());
      while (start < end && this.#error === undefined) {
        const length = Math.min(MAX_SEGMENT, end - start);
        const part = length === bytes.length ? bytes : bytes.subarray(start, start + length);
        const offset = this.#sent;
        if (!this.#maySend(position + start, part.length)) break;
        this.#sent += part.length;
        start += part.length;
        // The simulator may end the node within this call, which closes the stream at this byte.
        this.#written = position + start;
        wire.data(offset, part);
      }
    }
    this.#written = position + bytes.length;
    if (start < bytes.length && this.#error === undefined) {
      this.#outbox.push(bytes.subarray(start));
      if (wire?.immediate === true || this.#outbox.length >= MAX_SEGMENT) this.#pump();
    }
  }

  readonly #endTurn = (): void => {
    this.#sentThisTurn = false;
    this.#pump();
  };

  /** Sends no more: the peer sees the end of the stream after everything sent. */
  shutdownSend(): void {
    if (this.#sendShut || this.#error !== undefined) return;
    this.#sendShut = true;
    this.#pump();
    this.#outboxChanged.fire();
  }

  /** Receives no more: what has arrived and what is to come is dropped. */
  shutdownReceive(): void {
    if (this.#receiveShut) return;
    this.#receiveShut = true;
    const dropped = this.#inbox.length;
    this.#inbox.clear();
    this.#inboxChanged.fire();
    this.#consume(dropped);
  }

  /**
   * What has arrived can still be read; more resets the connection. For programs that have shut down
   * both directions without a loss of what waits, as on Linux.
   */
  refuseMore(): void {
    this.#refusesMore = true;
  }

  /**
   * Lets go of the connection. What was sent still arrives, followed by the end of the stream;
   * with unread bytes, or when the peer sends more, the connection is reset.
   */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#ended) return;
    if (this.#inbox.length > 0) {
      this.reset('ECONNRESET');
    } else {
      this.shutdownSend();
      this.#endIfDone();
    }
  }

  /** From now on, resets the connection if the peer stops reading. The node's exit waits for it. */
  startLingerTimeout(): void {
    this.#unread = 0;
  }

  /** Ends the connection at once and tells the peer. */
  reset(error: NetErrno): void {
    if (this.#ended) return;
    this.#wire?.reset();
    this.#fail(error);
  }

  /** Ends this end immediately and sends nothing to the peer, because the node is gone. */
  abandon(): void {
    this.#fail('ENETDOWN');
  }

  /** Makes a larger receive buffer known to the peer. A smaller one counts as the buffer empties. */
  receiveBufferChanged(): void {
    if (!this.#ended) this.#advertise(1);
  }

  /** Wakes blocked writers, because the send buffer may have grown. */
  sendBufferChanged(): void {
    this.#outboxChanged.fire();
  }

  // What the peer does.

  /**
   * Bytes have arrived.
   *
   * @param owned - whether the connection may keep the array
   */
  onData(offset: number, bytes: Uint8Array, owned: boolean): void {
    if (this.#ended) return;
    this.#heard = true;
    const beyond = this.#received + bytes.length > this.#receiveLimit;
    if (offset !== this.#received || beyond || this.#finReceived) {
      this.#owner.violated();
      this.reset('ECONNRESET');
      return;
    }
    this.#received += bytes.length;
    // Nobody reads it, and nobody will answer.
    if (this.#closed || this.#refusesMore || (this.#receiveShut && this.#sendShut)) {
      this.#consumed += bytes.length;
      this.reset('ECONNRESET');
    } else if (this.#receiveShut) {
      this.#consume(bytes.length);
    } else {
      const isNext = offset === this.#consumed + this.#inbox.length && !this.#finReceived;
      const isAllowed = offset + bytes.length <= this.#toldLimit;
      if (!this.#invariants.holds(isNext && isAllowed, 'TCP delivers in order, within its window'))
        return;
      this.#inbox.push(bytes, owned);
      this.#inboxChanged.fire();
    }
  }

  /** The peer has received so many bytes and allows so many in all. */
  onAck(received: number, limit: number, fin: boolean): void {
    if (this.#ended) return;
    this.#heard = true;
    const plausible =
      received <= this.#sent &&
      limit >= this.#sendLimit &&
      limit <= received + WIDE_WINDOW &&
      (!fin || (this.#finSent && received === this.#sent));
    if (!plausible) {
      this.#owner.violated();
      return;
    }
    this.#progressed = true;
    if (limit > this.#sendLimit) this.#unread &&= 0;
    this.#acknowledged = Math.max(this.#acknowledged, received);
    this.#sendLimit = limit;
    if (fin) this.#finAcknowledged = true;
    const isPossible = this.#finAcknowledged
      ? this.#finSent && this.#acknowledged === this.#written
      : this.#acknowledged <= this.#sent;
    if (!this.#invariants.holds(isPossible, 'TCP counts only sent bytes as acknowledged')) return;
    this.#pump();
    if (this.#room() > 0) this.#outboxChanged.fire();
    this.#owner.progressed();
    this.#endIfDone();
  }

  /** The peer sends no more: its stream is `offset` bytes long. */
  onFin(offset: number): void {
    if (this.#ended) return;
    this.#heard = true;
    if (offset !== this.#received || this.#finReceived) {
      this.#owner.violated();
      this.reset('ECONNRESET');
      return;
    }
    const isWhole = offset === this.#consumed + this.#inbox.length;
    if (!this.#invariants.holds(isWhole, 'a TCP stream ends after all of its bytes')) return;
    this.#finReceived = true;
    this.#acknowledge(true);
    this.#inboxChanged.fire();
    this.#endIfDone();
  }

  /** The peer has reset the connection. */
  onReset(): void {
    this.#fail('ECONNRESET');
  }

  /** The peer's node is dead, or cannot be heard any more. */
  peerDied(isSilent: boolean): void {
    // If the peer had sent its FIN and nothing waits to be sent, this is no reset: only later writes fail.
    const isDone = this.#finReceived && this.#outbox.length === 0;
    this.#fail(isSilent ? 'ETIMEDOUT' : isDone ? 'EPIPE' : 'ECONNRESET');
  }

  /** The peer requests an ACK. With `wide`, it also accepts a window of up to WIDE_WINDOW. */
  onPing(wide: boolean): void {
    if (this.#ended) return;
    this.#heard = true;
    if (wide) {
      this.#mostAhead = WIDE_WINDOW;
      this.#receiveLimit = Math.max(this.#receiveLimit, this.#nextLimit());
    }
    this.#acknowledge(this.#finReceived);
  }

  /**
   * A second has passed: asks a peer that owes an acknowledgement for one, and gives up after 60
   * such seconds; sends a keep-alive probe when it is time for one (TCP_KEEPIDLE and so on); lets go
   * of a closed connection whose peer does not end its direction (Linux's tcp_fin_timeout).
   */
  tick(): void {
    if (this.#ended) return;
    if (this.ontick && !this.#closed) {
      this.ontick();
      return;
    }
    if (this.#closed && this.#finAcknowledged && ++this.#orphaned >= ORPHAN_TICKS) {
      this.reset('ETIMEDOUT');
      return;
    }
    const stalls = this.#awaitsPeer() && !this.#progressed;
    this.#progressed = false;
    this.#stalled = stalls ? this.#stalled + 1 : 0;
    if (this.#unread !== undefined && this.#awaitsPeer()) this.#unread++;
    if (this.#stalled >= STALL_TICKS || this.#unread === UNREAD_TICKS) {
      this.reset('ETIMEDOUT');
      return;
    }
    if (stalls) this.#wire?.ping(false);
    if (this.#heard || stalls) {
      this.#heard = false;
      this.#silence = 0;
      this.#probes = 0;
      return;
    }
    this.#silence++;
    const { keepAlive, keepAliveIdle, keepAliveInterval, keepAliveCount } = this.#options;
    const overdue = this.#silence - keepAliveIdle;
    if (!keepAlive || overdue < 0 || overdue % keepAliveInterval !== 0) return;
    if (this.#probes >= keepAliveCount) {
      this.reset('ETIMEDOUT');
    } else {
      this.#probes++;
      this.#wire?.ping(false);
    }
  }

  // What can be seen of it.

  /** Whether the peer has everything that was sent, the end included, or is lost. */
  get drained(): boolean {
    return this.#ended || this.#finAcknowledged;
  }

  /** The state in TCP's words (RFC 9293). */
  get state(): string {
    if (this.#ended) return 'closed';
    if (!this.#sendShut) return this.#finReceived ? 'close-wait' : 'established';
    if (this.#finReceived) return 'last-ack';
    return this.#finAcknowledged ? 'fin-wait-2' : 'fin-wait-1';
  }

  /** Bytes sent and received, and those that wait in the queues. */
  get counts(): { sent: number; received: number; sendQueue: number; receiveQueue: number } {
    return {
      sent: this.#sent,
      received: this.#received,
      sendQueue: this.#outbox.length,
      receiveQueue: this.#inbox.length,
    };
  }

  /** Whether the peer has yet to acknowledge or allow something; it answers even if it never reads. */
  #awaitsPeer(): boolean {
    const finOwed = this.#finSent && !this.#finAcknowledged;
    return this.#acknowledged < this.#sent || this.#outbox.length > 0 || finOwed;
  }

  #credit(): number {
    return this.#sendLimit - this.#sent;
  }

  #room(): number {
    return Math.max(0, this.#options.sendBufferSize + this.#credit() - this.#outbox.length);
  }

  /** Lets the wire move to the trunk. No data may be in flight or in the outbox. */
  #settle(): void {
    const wire = this.#wire;
    if (wire?.settled === undefined) return;
    const isIdle = this.#acknowledged === this.#sent && this.#outbox.length === 0;
    if (!this.#invariants.holds(isIdle, 'TCP changes channels only with nothing in flight')) return;
    wire.settled();
    this.#outbox.headroom = wire.headroom ?? 0;
  }

  /** The assertions before a segment, whose first byte has this position in the program's stream. */
  #maySend(position: number, length: number): boolean {
    const invariants = this.#invariants;
    return (
      invariants.holds(position === this.#sent, 'TCP sends each byte once and in order') &&
      invariants.holds(!this.#finSent, 'TCP sends no data after FIN') &&
      invariants.holds(
        length <= MAX_SEGMENT && position + length <= this.#sendLimit,
        "a TCP segment fits into a frame and the peer's window",
      )
    );
  }

  /** Sends what the peer allows, and the end of the stream when that is due. */
  #pump(): void {
    const wire = this.#wire;
    if (wire === undefined || this.#ended) return;
    for (;;) {
      const length = Math.min(this.#outbox.next, this.#credit());
      if (length <= 0) break;
      if (!this.#maySend(this.#written - this.#outbox.length, length)) return;
      const offset = this.#sent;
      this.#sent += length;
      wire.dataFrom(offset, this.#outbox, length);
    }
    // On a link with high latency, the usual window fills before the peer's ACK can raise the limit.
    const isLong = this.#options.receiveBufferSize > MAX_WINDOW;
    if (isLong && !this.#announcedWideWindow && this.#outbox.length > 0) {
      this.#announcedWideWindow = true;
      wire.ping(true);
    }
    // A reset within the loop has emptied the outbox.
    if (
      this.#sendShut &&
      !this.#finSent &&
      this.#outbox.length === 0 &&
      this.#error === undefined
    ) {
      if (!this.#invariants.holds(this.#sent === this.#written, 'FIN follows all data')) return;
      this.#finSent = true;
      wire.fin(this.#sent);
    }
  }

  /** The program is done with `count` received bytes. Does nothing after sending the new limit. */
  #consume(count: number): void {
    this.#consumed += count;
    if (this.#ended) return;
    const isCounted = this.#consumed + this.#inbox.length === this.#received;
    if (!this.#invariants.holds(isCounted, 'each received byte is read once') || this.#finReceived)
      return;
    this.#advertise(Math.max(1, this.#options.receiveBufferSize >> 2));
  }

  #nextLimit(): number {
    return this.#consumed + Math.min(this.#options.receiveBufferSize, this.#mostAhead);
  }

  /** Tells the peer the new limit if it has grown by at least `least`. */
  #advertise(least: number): void {
    const limit = this.#nextLimit();
    if (limit - this.#receiveLimit < least) return;
    this.#receiveLimit = limit;
    this.#acknowledge(false);
  }

  #acknowledge(fin: boolean): void {
    const limit = this.#receiveLimit;
    const isValid =
      limit >= this.#toldLimit && limit >= this.#received && limit <= this.#received + WIDE_WINDOW;
    if (!this.#invariants.holds(isValid, 'the TCP window neither shrinks nor exceeds its bound'))
      return;
    this.#toldLimit = limit;
    this.#wire?.ack(this.#received, limit, fin);
  }

  #endIfDone(): void {
    if (this.#closed && this.#finAcknowledged && this.#finReceived) this.#end();
  }

  #fail(error: NetErrno): void {
    if (this.#ended) return;
    // What has ended both ways cannot fail any more.
    if (!this.#finReceived || !this.#finAcknowledged) this.#error = error;
    this.#isLost = !this.#finReceived || this.#outbox.length > 0;
    this.#outbox.clear();
    this.#end();
    this.#inboxChanged.fire();
    this.#outboxChanged.fire();
    if (this.#isLost) this.#lost.fire();
  }

  #end(): void {
    this.#ended = true;
    if (this.#closed) this.#inbox.clear();
    this.#wire?.close();
    this.#owner.ended(this);
    this.#owner.progressed();
  }

  #failure(code: NetErrno): NetError {
    const { broken } = this.#invariants;
    if (broken) return new NetError('ENETDOWN', broken.message);
    const what =
      code === 'EPIPE'
        ? 'sending was shut down'
        : code === 'ETIMEDOUT'
          ? 'the peer did not answer'
          : code === 'ECONNRESET'
            ? 'the connection was reset by the peer'
            : 'the connection was lost';
    return new NetError(code, what);
  }
}
