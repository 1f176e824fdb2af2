import { spawn, type Node } from '../../../shim/src/index.ts';
import { whenBuilt } from '../build-progress.ts';
import { part } from '../part.ts';
import { Chart } from './chart.ts';
import { hostOf } from './links.ts';
import { CLIENT_PORT } from './session.ts';

/** What `witness` says now and then; see raft-sim/witness.cc. */
interface Report {
  readonly done: number;
  readonly failed: number;
  readonly p50_us: number;
  readonly p99_us: number;
}
interface Judgement {
  readonly verdict: string;
  readonly operations: number;
  readonly seconds: number;
}

/** How many reports the charts show, and how long one covers, in seconds. */
const SHOWN = 120;
const REPORT_SECONDS = 0.25;

/** Clients that use the cluster as hard as they can, and a judge of what they see. */
export class Load {
  readonly #element: HTMLElement;
  readonly #network: string;
  readonly #nodes: () => readonly number[];
  readonly #part: (name: string) => HTMLElement;
  readonly #button: HTMLButtonElement;
  readonly #clients: HTMLInputElement;
  #process: Node | undefined;
  #charts: Readonly<Record<'rate' | 'latency', Chart>> | undefined;
  #reports: Report[] = [];
  #judged = 0;

  /** `nodes` says which ones the clients may use. */
  constructor(element: HTMLElement, network: string, nodes: () => readonly number[]) {
    this.#element = element;
    this.#network = network;
    this.#nodes = nodes;
    this.#part = (name) => part(element, `[data-part="${name}"]`, HTMLElement);
    this.#button = part(element, 'button', HTMLButtonElement);
    this.#clients = part(element, 'input', HTMLInputElement);
    this.#button.disabled = true;
    void whenBuilt('tools', 'the load test', element).then(() => (this.#button.disabled = false));
    this.#button.onclick = () => {
      if (this.#process === undefined) void this.#run();
      else this.#process.kill();
    };
  }

  async #run(): Promise<void> {
    const process = spawn({
      program: new URL('programs/witness.wasm', document.baseURI),
      args: [
        ...['--clients', String(Math.max(this.#clients.valueAsNumber || 0, 1))],
        ...this.#nodes().map((id) => `${hostOf(id)}:${CLIENT_PORT}`),
      ],
      network: this.#network,
      carrier: 'auto',
    });
    this.#process = process;
    this.#button.textContent = 'Stop';
    this.#judged = 0;
    this.#reports = [];
    const errors = new Response(process.stderr).text();
    let rest = '';
    await process.stdout.pipeThrough(new TextDecoderStream()).pipeTo(
      new WritableStream({
        write: (text) => {
          const lines = (rest + text).split('\n');
          rest = lines.pop() ?? '';
          // cast: the program's own format.
          for (const line of lines) this.#take(JSON.parse(line) as Report | Judgement);
        },
      }),
    );
    const { reason, message = '' } = await process.exited;
    if (reason !== 'killed') this.#part('verdict').textContent = message + (await errors);
    this.#process = undefined;
    this.#button.textContent = 'Start';
  }

  #take(news: Report | Judgement): void {
    if ('verdict' in news) {
      this.#judged += news.operations;
      const good = news.verdict === 'linearizable';
      this.#element.dataset['verdict'] = good ? 'good' : 'bad';
      this.#part('verdict').textContent = good
        ? `Linearizable: all ${this.#judged.toLocaleString('en')} replies so far could have come from a single server.`
        : `Not linearizable: the replies contradict each other (${news.verdict}).`;
      return;
    }
    this.#reports = [...this.#reports, news].slice(-SHOWN);
    this.#part('figures').hidden = false;
    this.#part('rate').textContent = Math.round(news.done / REPORT_SECONDS).toLocaleString('en');
    this.#part('latency').textContent = (news.p50_us / 1000).toFixed(1);
    this.#draw();
  }

  #draw(): void {
    if (this.#charts === undefined) {
      const place = this.#part('charts');
      place.hidden = false;
      this.#charts = {
        rate: new Chart(place, SHOWN * REPORT_SECONDS, ['operations per second']),
        latency: new Chart(place, SHOWN * REPORT_SECONDS, ['median latency (ms)', 'p99']),
      };
    }
    const times = this.#reports.map(
      (_, index) => (index + 1 - this.#reports.length) * REPORT_SECONDS,
    );
    const { rate, latency } = this.#charts;
    rate.show(times, [this.#reports.map(({ done }) => done / REPORT_SECONDS)]);
    latency.show(times, [
      this.#reports.map((each) => each.p50_us / 1000),
      this.#reports.map((each) => each.p99_us / 1000),
    ]);
  }
}
