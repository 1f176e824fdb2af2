/**
 * Linux's timers for one end of a connection: retransmission, probes of a full window, keep-alive and
 * TCP_USER_TIMEOUT. The stack's own timers ask for acknowledgements a second late and give up after a
 * minute, so they would notice a dead peer that Linux does not.
 */
import type { Connection } from '../../net/tcp/connection.ts';
import type { Task } from '../loop.ts';
import type { Run } from '../run.ts';

/** The first retransmission timeout, and the one at which it stops doubling, in milliseconds. */
const [LEAST_RTO_MS, LONGEST_RTO_MS] = [200, 120_000];

/** The time of the 15 retransmissions of `tcp_retries2`, in milliseconds. */
const RETRIES_MS = 924_600;

/** The stack's next tick comes within this many milliseconds. Only earlier deadlines need a task. */
const TICK_MS = 1100;

/** The time that the default limit leaves a run after a connection's timeout, in milliseconds. */
const RECOVERY_MS = 300_000;

/** The way to the other end. */
export interface Path {
  /** Whether a probe would get no answer, or a reset. */
  isDead(): boolean;
  /** Sends a packet without new data, which a peer that has the connection answers. */
  probe(): void;
  /** Drops what has not arrived, before the connection fails. */
  giveUp(sendsReset: boolean): void;
}

/** The timers of one end. */
export class TcpTimers {
  readonly #run: Run;
  readonly #connection: Connection;
  readonly #path: Path;
  /** False if it began after the healing, or a program that keeps reconnecting would never be late. */
  readonly #extendsLimit: boolean;
  /** When each segment was sent that is not acknowledged. */
  readonly #unacknowledged: number[] = [];
  /** Since when the peer's window has taken nothing of the data that waits. */
  #blockedMs: number | undefined;
  #heardMs: number;
  #probedMs = 0;
  /** The unanswered probes of keep-alive. */
  #probes = 0;
  #task: Task | undefined;
  #isStopped = false;

  constructor(run: Run, connection: Connection, path: Path) {
    this.#run = run;
    this.#connection = connection;
    this.#path = path;
    this.#extendsLimit = run.setup.timeLimitMs === undefined && !run.isHealed;
    this.#heardMs = run.now();
    connection.ontick = () => this.check();
  }

  /** A segment leaves that the peer must acknowledge. */
  sent(): void {
    this.#blockedMs = undefined;
    const isFirst = this.#unacknowledged.push(this.#run.now()) === 1;
    const { userTimeoutMs = 0 } = this.#connection.options;
    if (isFirst && userTimeoutMs > 0 && userTimeoutMs < TICK_MS) this.check();
  }

  /** The oldest segment is acknowledged. */
  acknowledged(): void {
    this.#unacknowledged.shift();
    this.heard();
  }

  /** A packet of the peer has arrived. */
  heard(): void {
    this.#heardMs = this.#run.now();
    this.#probes = 0;
  }

  /** This end is gone. */
  stop(): void {
    this.#isStopped = true;
    if (this.#task) this.#task.run = undefined;
  }

  /** Does what is due. */
  check(): void {
    if (this.#isStopped) return;
    const { loop } = this.#run;
    const { now } = loop;
    const { options, counts } = this.#connection;
    if (this.#task) this.#task.run = undefined;
    if (counts.sendQueue > 0) this.#blockedMs ??= now;
    const since = this.#unacknowledged[0] ?? this.#blockedMs;
    if (since === undefined && !options.keepAlive) return;
    const due = since === undefined ? this.#keepAlive(now) : this.#retransmit(now, since);
    if (due < now + TICK_MS) this.#task = loop.at(due, undefined, () => this.check());

    // A program that waits for one of these timeouts is neither deadlocked nor late.
    const isDead = this.#path.isDead();
    if (isDead || (since !== undefined && options.userTimeoutMs)) loop.read();
    if (isDead && this.#extendsLimit) {
      this.#run.extendLimit(Math.max(0, now + RECOVERY_MS - loop.limitMs));
    }
  }

  /** Returns when it is due again. */
  #retransmit(now: number, since: number): number {
    const { userTimeoutMs } = this.#connection.options;
    // A peer that reads nothing is waited for as long as it answers.
    const silentSince = this.#unacknowledged[0] ?? Math.max(since, this.#heardMs);
    const deadline = userTimeoutMs
      ? since + Math.max(userTimeoutMs, LEAST_RTO_MS)
      : silentSince + RETRIES_MS;
    if (now >= deadline) return this.#expire(false);
    // The backoff is an effect of a fault, and so ends with the healing.
    const longest = this.#run.isHealed ? 1000 : LONGEST_RTO_MS;
    const next = (): number => {
      const last = Math.max(since, this.#probedMs);
      return last + Math.min(last - since + LEAST_RTO_MS, longest);
    };
    if (now >= next()) this.#probe(now);
    return Math.min(next(), deadline);
  }

  /** Returns when it is due again. */
  #keepAlive(now: number): number {
    const { keepAliveIdle, keepAliveInterval, keepAliveCount, userTimeoutMs } =
      this.#connection.options;
    const due =
      this.#probes === 0
        ? this.#heardMs + 1000 * keepAliveIdle
        : this.#probedMs + 1000 * keepAliveInterval;
    if (now < due) return due;
    // Sums of the same times in another order can differ in their last bit.
    const isOver = userTimeoutMs
      ? this.#probes > 0 && Math.round(now - this.#heardMs) >= userTimeoutMs
      : this.#probes >= keepAliveCount;
    if (isOver) return this.#expire(true);
    this.#probes++;
    this.#probe(now);
    return now + 1000 * keepAliveInterval;
  }

  #probe(now: number): void {
    this.#probedMs = now;
    this.#path.probe();
  }

  #expire(sendsReset: boolean): number {
    this.#path.giveUp(sendsReset);
    this.#connection.peerDied(true);
    return Infinity;
  }
}
