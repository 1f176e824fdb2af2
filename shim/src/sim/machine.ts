import { formatAddress, hostAddress } from '../net/address.ts';
import type { NodeDescription } from '../common/description.ts';
import { LoopbackServers } from '../net/loopback.ts';
import { Stack } from '../net/stack.ts';
import type { Host } from '../host/host.ts';
import { stopOnBrokenInvariant } from '../invariant.ts';
import { formatDuration } from './duration.ts';
import type { FaultKind, FaultPoint, Injection, SimNode } from './model.ts';
import { Random } from './random.ts';
import type { Run } from './run.ts';
import { VirtualHost, type HostParts } from './virtual-host.ts';

/** The range of a clock's errors, in milliseconds. */
const clockErrorMs = [10, 3_600_000] as const;

/** The longest time that a machine has been up when a run begins, in milliseconds. */
const LONGEST_UPTIME_MS = 60_000;

/** The bytes of a node's last output that a report shows. */
const OUTPUT_TAIL = 2048;

/** What a node keeps when its program restarts: its address, its clocks and its random streams. */
export class Machine implements SimNode {
  readonly run: Run;
  readonly name: string;
  /** The last part of its IP addresses. */
  readonly number: number;
  readonly isWorkload: boolean;
  readonly #streams = new Map<string, Random>();
  readonly #jumps: FaultPoint;
  #bootMs: number;
  #clockErrorMs = 0;
  readonly #output: Uint8Array[] = [];
  #outputSize = 0;

  constructor(run: Run, name: string, number: number, isWorkload: boolean) {
    this.run = run;
    this.name = name;
    this.number = number;
    this.isWorkload = isWorkload;
    this.#bootMs = -this.random('boot').below(LONGEST_UPTIME_MS);
    this.#jumps = this.faultPoint({ family: 'clock', kind: 'clock-jump', event: 'clock reading' });
  }

  /** The end of what it has printed. */
  get output(): string {
    const decoder = new TextDecoder();
    const text = this.#output.map((bytes) => decoder.decode(bytes, { stream: true })).join('');
    return text.length <= OUTPUT_TAIL ? text : text.slice(-OUTPUT_TAIL).replace(/^.*\n/, '');
  }

  random(purpose: string): Random {
    let stream = this.#streams.get(purpose);
    if (stream === undefined) {
      this.#streams.set(purpose, (stream = new Random(this.run.seed, 'node', this.name, purpose)));
    }
    return stream;
  }

  faultPoint(kind: FaultKind): FaultPoint {
    return this.run.schedule.point(this.name, kind);
  }

  record(type: string, text: string, bytes?: Uint8Array, peer?: string): void {
    this.run.record(this, type, text, bytes, peer);
  }

  /** Records output. */
  print(stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    if (this.run.isOver) return;
    this.record(stream, '', bytes);
    const kept = bytes.slice(-OUTPUT_TAIL);
    this.#output.push(kept);
    this.#outputSize += kept.length;
    while (this.#outputSize > 3 * OUTPUT_TAIL)
      this.#outputSize -= this.#output.shift()?.length ?? 0;
    this.run.lines.write(this.name, stream, bytes);
  }

  /** Offers a moment for a crash. Returns whether there was one. */
  crashPoint?(event: string): boolean;

  /** Moves the system's clock. The monotonic clock is not affected. */
  moveClock(ms: number): void {
    this.#clockErrorMs += ms;
    // A program that waits for a time of day can be late by as much.
    this.run.extendLimit(Math.abs(ms));
  }

  /** Compiles a module that a process executes. */
  protected compile(bytes: Uint8Array<ArrayBuffer>): Promise<WebAssembly.Module> {
    return this.run.setup.compiler.compile(bytes);
  }

  /** Starts the monotonic clock again. */
  protected reboot(): void {
    this.#bootMs = this.run.now();
  }

  /** Creates the host of a life, whose clock may be skewed from the start. */
  createHost(hooks: Pick<HostParts, 'onstep' | 'onstackend'> = {}): VirtualHost {
    const { run, name } = this;
    const skew = this.faultPoint({ family: 'clock', kind: 'clock-skew', event: 'start', most: 1 });
    this.#upsetClock(skew.next(), 'is');
    const host = new VirtualHost({
      ...hooks,
      name,
      loop: run.loop,
      bootMs: this.#bootMs,
      timeOrigin: run.epochMs + this.#bootMs + this.#clockErrorMs,
      systemTime: () => {
        this.#upsetClock(this.#jumps.next(), 'jumps');
        return Math.floor(run.epochMs + run.now() + this.#clockErrorMs);
      },
      ontimer: run.isPilot ? (ms) => run.timeouts.note(ms) : undefined,
      entropy: this.random('entropy'),
      timers: this.random('timers'),
      locks: () => run.network.directory.holder(),
      compile: (bytes) => this.compile(bytes),
      instantiate: (module, imports) => run.engine.instantiate(module, imports),
    });
    // The run has no verdict on the user's program then.
    stopOnBrokenInvariant(host, (error) => run.abort(error));
    return host;
  }

  /** Joins the run's network with the product's own stack. */
  joinNetwork(
    host: Host,
    options: Partial<NodeDescription> = {},
    carrier = this.run.network.attach(this),
  ): Promise<Stack> {
    const joining = Stack.create({
      host,
      domain: options.domain,
      hasNameServer: this.run.setup.rules >= 4,
      deniesParentNames: this.run.setup.rules < 5,
      clusterSite: options.clusterSite,
      policy: options.policy,
      loopback: new LoopbackServers(options.exposeLoopback),
      network: this.run.setup.network,
      name: this.name,
      ip: formatAddress(hostAddress('ipv4', this.number)),
      carrier,
      locks: host.locks(),
    });
    // The caller gets the original promise, since one more microtask could change the run.
    joining.then(
      ({ tcpUsage }) => this.run.activity.noteStack(this, tcpUsage),
      () => undefined,
    );
    return joining;
  }

  /** Puts the clock off. It is set right again when the fault ends, which is another jump. */
  #upsetClock(fault: Injection | undefined, verb: 'is' | 'jumps'): void {
    if (fault === undefined) return;
    const { random } = fault;
    const size = Math.round(random.scale(...clockErrorMs));
    const isAhead = random.chance(0.5);
    const lastsMs = random.chance(0.6) ? Infinity : random.scale(1, 60_000);
    const direction = isAhead ? 'ahead' : verb === 'is' ? 'behind' : 'back';
    const until = lastsMs === Infinity ? '' : `, and is set right after ${formatDuration(lastsMs)}`;
    fault.describe(`the clock ${verb} ${formatDuration(size)} ${direction}${until}`);
    this.moveClock(isAhead ? size : -size);
    this.run.healAfter(lastsMs, () => (this.#clockErrorMs -= isAhead ? size : -size));
  }
}
