import type { RunResult, SimEvent } from '../../../shim/src/sim/index.ts';
import { part } from '../part.ts';
import { saveFile } from '../save-file.ts';
import { formatBytes, formatTime } from './events.ts';
import { Inspector } from './inspector.ts';
import { linkTo, MAX_FILE_BYTES, MAX_LINK_LENGTH } from './link.ts';
import type { FailureSource, Opened } from './protocol.ts';
import { Simulator } from './simulator.ts';
import { Timeline } from './timeline.ts';

/** The timeline keeps at least this many of the last system calls, and as many other events. */
const KEPT_EVENTS = 100_000;

/** A replayed failure (view.html): its report, its timeline, and any node at any step. */
export class ReplayView {
  readonly #element: HTMLElement;
  readonly #timeline: Timeline;
  readonly #inspector: Inspector;
  #simulator: Simulator | undefined;

  constructor(element: HTMLElement) {
    this.#element = element;
    this.#inspector = new Inspector(this.#part('inspector'));
    this.#timeline = new Timeline(this.#part('timeline'), (event, step) => {
      const { node, type, timeMs, text, bytes } = event;
      const heading = `Step ${event.step}, ${formatTime(timeMs)}, ${node || 'all nodes'}, ${type}`;
      const lines = [heading, text, bytes === undefined ? '' : formatBytes(bytes)];
      this.#part('event').textContent = lines.filter((line) => line !== '').join('\n');
      this.#inspector.goTo(step, node);
    });
  }

  /** Ends a replay that is in flight, and hides the view. */
  close(): void {
    this.#simulator?.close();
    this.#simulator = undefined;
    this.#element.hidden = true;
  }

  /**
   * Replays a failure and shows it. Returns false if the view was closed or reopened meanwhile.
   *
   * @throws Error that says why the file cannot be replayed
   */
  async open(source: FailureSource): Promise<boolean> {
    this.close();
    const simulator = (this.#simulator = new Simulator());
    try {
      await this.#replay(simulator, source, await simulator.ask('open', source));
    } catch (error) {
      if (simulator === this.#simulator) throw error;
    }
    return simulator === this.#simulator;
  }

  #part(name: string): HTMLElement {
    return part(this.#element, `[data-part="${name}"]`, HTMLElement);
  }

  async #replay(simulator: Simulator, source: FailureSource, opened: Opened): Promise<void> {
    let events: SimEvent[] = [];
    let total = 0;
    const { result, report } = await simulator
      .ask('replay', null, (notice) => {
        if (notice.type !== 'events') return;
        total += notice.events.length;
        if (events.push(...notice.events) > 3 * KEPT_EVENTS) events = latest(events);
      })
      .catch((error: unknown) => {
        // The watchdog has ended the worker. What happened until then is worth seeing.
        if (!simulator.isClosed || simulator !== this.#simulator) throw error;
        return { result: undefined, report: String(error) };
      });
    const dropped = total - events.length;
    this.#part('verdict').textContent =
      verdictOf(opened, result) +
      (dropped > 0 ? ` The timeline leaves out ${dropped} early events, but not their steps.` : '');
    this.#part('verdict').toggleAttribute('data-differs', result?.hash !== opened.hash);
    this.#part('report').textContent = report;
    this.#part('save-failure').onclick = () => this.#share(() => this.#save(source, opened.seed));
    this.#part('copy-link').onclick = () => this.#share(() => this.#copyLink(source));
    this.#part('shared').textContent = '';
    this.#element.hidden = false;
    this.#inspector.open(opened.nodes, async (place) => {
      return await (await this.#alive(source)).ask('inspect', place);
    });
    this.#timeline.show(opened.nodes, result ? withResult(events, result) : events);
  }

  /** Replaces a worker that the watchdog has ended. */
  async #alive(source: FailureSource): Promise<Simulator> {
    if (this.#simulator === undefined) throw new Error('the replay is closed');
    if (!this.#simulator.isClosed) return this.#simulator;
    const simulator = (this.#simulator = new Simulator());
    await simulator.ask('open', source);
    return simulator;
  }

  #share(action: () => Promise<string>): void {
    const say = (outcome: unknown): void => {
      this.#part('shared').textContent = String(outcome);
    };
    action().then(say, say);
  }

  async #save(source: FailureSource, seed: number): Promise<string> {
    await saveFile(`failure.seed-${seed}.json`, new Blob([await this.#wholeFile(source)]).stream());
    return 'Saved a file that contains the programs.';
  }

  async #wholeFile(source: FailureSource): Promise<string> {
    if (source.supplied.length === 0) return source.text;
    return await (await this.#alive(source)).ask('file', { embed: true });
  }

  async #copyLink(source: FailureSource): Promise<string> {
    const file = await this.#wholeFile(source);
    const link = file.length <= MAX_FILE_BYTES ? await linkTo(file) : undefined;
    if (link !== undefined && link.length <= MAX_LINK_LENGTH) {
      await navigator.clipboard.writeText(link);
      return 'Copied a link that contains the programs.';
    }
    const bare = await (await this.#alive(source)).ask('file', { embed: false });
    await navigator.clipboard.writeText(await linkTo(bare));
    return 'Copied a link. The programs are too large for it, so send them as well.';
  }
}

function verdictOf({ hash, backtab }: Opened, result: RunResult | undefined): string {
  if (result === undefined) return 'The replay did not end.';
  if (result.hash === hash) return `Replayed exactly: the hash is ${hash} again.`;
  return `This is not the recorded run: its hash is ${result.hash}, not ${hash}. The file is from backtab ${backtab}, and another version can run it differently.`;
}

/** Drops early events. System calls are counted apart, since they would crowd out the others. */
function latest(events: readonly SimEvent[]): SimEvent[] {
  const left = { calls: KEPT_EVENTS, others: KEPT_EVENTS };
  const isKept = ({ type }: SimEvent): boolean =>
    type === 'fault' || left[type === 'syscall' ? 'calls' : 'others']-- > 0;
  return events.toReversed().filter(isKept).reverse();
}

/** Gives faults their details, and adds the failure as the last event. */
function withResult(events: readonly SimEvent[], result: RunResult): SimEvent[] {
  const { failure, steps: step, timeMs } = result;
  const faults = [...result.faults, ...(result.scriptedFaults ?? [])];
  const detailed = events.map((event) => {
    if (event.type !== 'fault') return event;
    const fault = faults.find((each) => each.timeMs === event.timeMs && each.text === event.text);
    return fault?.detail
      ? { ...event, text: `${event.text}\n${fault.detail.replaceAll(/^ +/gm, '  ')}` }
      : event;
  });
  if (failure === undefined) return detailed;
  const { node = '', message: text } = failure;
  return [...detailed, { step, timeMs, node, type: 'failure', text }];
}
