import { byId } from '../part.ts';
import { EventList } from '../raft/event-list.ts';
import { lastAt, leaderOf, type Event, type Moment, type NodeState } from '../raft/history.ts';
import { Inspector, setText } from '../raft/inspector.ts';
import { LogView } from '../raft/log-view.ts';
import { Ring } from '../raft/ring.ts';
import { nowUs } from './clock.ts';
import type { Cluster } from './cluster.ts';
import { Evidence } from './evidence.ts';
import { Load } from './load.ts';
import { act, isPossible, type NodeAction } from './node-actions.ts';
import { sentenceFor } from './sentence.ts';
import { SlowMotion } from './slow-motion.ts';
import { Storyteller } from './storyteller.ts';
import { ClientTerminal } from './terminal.ts';
import { WriteTape } from './write-tape.ts';
import { Writes } from './writes.ts';

/** The page shows what was so long ago: by then all nodes have told of it. */
const LAG_US = 150_000;
/** How long a message is to be seen at least; most take less than a thousandth of a second. */
const SHORTEST_FLIGHT_US = 250_000;
/**
 * How long a picture may take until it is on the screen, in ms. What takes longer is followed by a pause
 * of so many times the rest: the cluster needs the processors more.
 */
const QUICK = 20;
const PAUSE = 3;
/** No picture takes longer, in ms: somebody looked at another tab. */
const SLOWEST = 200;

/** Where movement is not wanted, messages fly only when somebody asks for slow motion. */
const stillness = matchMedia('(prefers-reduced-motion: reduce)');

/** Everything that shows the cluster, brought up to date many times a second. */
export class View {
  readonly #cluster: Cluster;
  readonly #writes: Writes;
  readonly #ring: Ring;
  readonly #inspector: Inspector<NodeAction>;
  readonly #logs: LogView;
  readonly #events: EventList;
  readonly #terminal: ClientTerminal;
  readonly #storyteller: Storyteller;
  readonly #slowMotion = new SlowMotion();
  /** The cluster as it is now. */
  #moment: Moment;
  #selected: number | undefined;
  #leader: number | undefined;
  /** When the last picture was begun, if it is not on the screen yet, and when the next one is due. */
  #begun: number | undefined;
  #nextDraw = 0;

  /** `say` tells the person what came of something. */
  constructor(cluster: Cluster, say: (text: string) => void) {
    this.#cluster = cluster;
    this.#moment = cluster.history.at(0);
    const beganUs = nowUs();
    const picture = document.querySelector<SVGSVGElement>('svg#ring');
    if (picture === null) throw new Error('the page has no #ring');
    const toggleLink = (from: number, to: number): void =>
      void cluster.links.set([[from, to]], !cluster.links.isCut(from, to));
    this.#ring = new Ring(picture, {
      select: (id) => {
        this.#selected = this.#selected === id ? undefined : id;
        // Whoever is quick would otherwise press a button for the node that was chosen before.
        this.#inspector.show(this.#moment, this.#selected, this.#slowMotion.timeUs === undefined);
      },
      toggleLink,
      drag: (id) => void cluster.links.changeSide(id, cluster.ids),
    });
    this.#inspector = new Inspector(byId('inspector'), {
      act: (action, node) => {
        say('');
        act(cluster, action, node).then(say, (error: unknown) => say(String(error)));
      },
      isPossible,
      toggleLink,
    });
    this.#logs = new LogView(byId('logs'), () => undefined);
    this.#events = new EventList(
      byId('events'),
      (timeUs) => this.#slowMotion.begin(timeUs),
      (timeUs) => `${((timeUs - beganUs) / 1e6).toFixed(1)} s`,
    );
    this.#terminal = new ClientTerminal(byId('terminal'), cluster.name);
    this.#storyteller = new Storyteller(byId('stories'), byId('story'), {
      cluster,
      nodes: () => this.nodes,
    });
    const upNodes = (): number[] => this.nodes.filter(({ up }) => up).map(({ id }) => id);
    new Load(byId('load'), cluster.name, upNodes);
    new Evidence(byId('evidence'), cluster, () => this.#selected ?? this.#leader ?? 1);
    const tape = new WriteTape(byId('writes'));
    const writes: Writes = new Writes({
      network: cluster.name,
      nodes: upNodes,
      term: () => Math.max(...this.nodes.map(({ term }) => term)),
      slowness: cluster.setup.slowness,
      onChange: () => tape.show(writes),
    });
    this.#writes = writes;
  }

  /** The nodes as they are shown. */
  get nodes(): readonly NodeState[] {
    return this.#moment.nodes;
  }

  start(): void {
    byId('replay').onclick = () => this.#replay();
    this.#writes.run();
    requestAnimationFrame(() => this.#draw());
  }

  /** Begins a story. */
  tell(story: string): void {
    this.#storyteller.begin(story);
  }

  #draw(): void {
    const now = performance.now();
    if (this.#begun !== undefined) {
      const late = Math.min(Math.max(now - this.#begun - QUICK, 0), SLOWEST);
      this.#nextDraw = now + late * PAUSE;
      this.#begun = undefined;
      document.body.toggleAttribute('data-busy', late > QUICK);
    }
    if (now >= this.#nextDraw) {
      this.#begun = now;
      this.#show();
    }
    requestAnimationFrame(() => this.#draw());
  }

  /** Shows the last election in slow motion, or goes back to now. */
  #replay(): void {
    const election = this.#lastElection();
    if (this.#slowMotion.timeUs !== undefined) this.#slowMotion.end();
    else if (election !== undefined) this.#slowMotion.begin(election.timeUs);
  }

  /** The beginning of the last election that somebody won. */
  #lastElection(): Event | undefined {
    const { events } = this.#cluster.history;
    const won = events.findLastIndex(({ text }) => text.includes('has a majority'));
    return events
      .slice(0, Math.max(won, 0))
      .findLast(({ text }) => text.includes('starts an election'));
  }

  #show(): void {
    const { history } = this.#cluster;
    const nowShownUs = nowUs() - LAG_US;
    const now = history.at(nowShownUs, SHORTEST_FLIGHT_US);
    this.#moment = {
      ...now,
      nodes: this.#cluster.reports.states.of(now.nodes),
      messages: stillness.matches ? [] : now.messages,
    };
    this.#slowMotion.advance(this.#cluster.reports.sinceUs);
    const pastUs = this.#slowMotion.timeUs;
    const timeUs = pastUs ?? nowShownUs;
    const shown =
      pastUs === undefined
        ? this.#moment
        : history.at(pastUs, SHORTEST_FLIGHT_US / this.#slowMotion.slowness);
    if (shown.nodes.every(({ id }) => id !== this.#selected)) this.#selected = undefined;
    this.#ring.show(history, shown, this.#selected);
    this.#inspector.show(shown, this.#selected, pastUs === undefined);
    this.#logs.show(shown);
    this.#events.follow(history.events, timeUs);
    this.#storyteller.follow();
    this.#showSentence(pastUs);
    this.#offerActions();
  }

  #showSentence(pastUs: number | undefined): void {
    const { history, setup } = this.#cluster;
    const { state, text } = sentenceFor(this.#moment, setup.nodes, performance.now());
    document.body.dataset['state'] = state;
    const event = history.events[lastAt(history.events, pastUs ?? 0)];
    const words =
      pastUs === undefined
        ? text
        : `${this.#slowMotion.slowness} times slower: ${event?.text ?? ''}`;
    setText(byId('caption'), words);
    byId('replay').hidden = pastUs === undefined && this.#lastElection() === undefined;
    setText(byId('replay'), pastUs === undefined ? 'Replay the election' : 'Back to live view');
  }

  #offerActions(): void {
    const { nodes } = this;
    const leader = leaderOf(nodes)?.id;
    if (leader !== undefined && leader !== this.#leader) this.#writes.recheck();
    this.#leader = leader;
    byId('kill-leader', HTMLButtonElement).disabled = leader === undefined;
    byId('elsewhere').hidden = !this.#cluster.isElsewhere;
    const down = nodes.filter(({ up }) => !up).length;
    byId('revive').hidden = down === 0;
    setText(byId('revive'), down > 1 ? 'Start them again' : 'Start it again');
    const up = leader === undefined ? [] : nodes.filter((node) => node.up);
    this.#terminal.offer(
      nodes.map(({ id }) => id),
      up.map(({ id }) => id),
    );
  }
}
