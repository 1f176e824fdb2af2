/**
 * The Raft lesson: a Raft cluster in virtual time, run by the same C++ program that runs natively.
 * Everything follows from the setup in the page's address, so that a run is computed at once as a
 * whole; the page only moves through it. Whoever does something to the cluster gets another run,
 * which is the same up to that moment.
 */
import { browserProblem } from '../../../shim/src/index.ts';
import { whenBuilt } from '../build-progress.ts';
import { byId } from '../part.ts';
import { EventList } from '../raft/event-list.ts';
import { History, type Moment } from '../raft/history.ts';
import { Inspector } from '../raft/inspector.ts';
import { LogView } from '../raft/log-view.ts';
import { showLegend } from '../raft/message-kinds.ts';
import { Player } from '../raft/player.ts';
import { record } from './recording.ts';
import { Ring } from '../raft/ring.ts';
import {
  argumentsOf,
  formatSetup,
  isScenario,
  NODES,
  parseSetup,
  scenarios,
  type Action,
  type Setup,
} from './setup.ts';
import { stories } from './stories.ts';
import { Timeline } from '../raft/timeline.ts';

/** When the simulator ends all faults and lets the cluster recover. */
const ACTIVE_MS = 4000;
/** What the speed slider chooses from. */
const SLOWNESS = [1000, 500, 200, 100, 50, 20, 10, 5, 2, 1];
/** How soon the address follows what is shown, in ms; browsers refuse to do it all the time. */
const ADDRESS_DELAY = 500;

/** What runs the same natively, from where the project was built. */
const PROGRAM = 'build/native/raft-sim/simulate';
/** How long a button shows what came of it. */
const ANSWER_MS = 1500;

const button = (id: string): HTMLButtonElement => byId(id, HTMLButtonElement);

let setup = parseSetup(location.hash);
let history: History | undefined;
let moment: Moment | undefined;
let selected: number | undefined;
let addressTimer: number | undefined;
/** The part of the address that the page has followed or written last. */
let address = '';
/** Counts the runs that were asked for. */
let loads = 0;

const player = new Player(show);
const timeline = new Timeline(byId('timeline'), seekByHand, (direction) => player.step(direction));
const events = new EventList(byId('events'), seekByHand, (timeUs) => (timeUs / 1000).toFixed(1));
const logs = new LogView(byId('logs'), show);
const picture = document.querySelector<SVGSVGElement>('svg#ring');
if (picture === null) throw new Error('the page has no #ring');
const ring = new Ring(picture, {
  select: (id) => {
    selected = selected === id ? undefined : id;
    show();
  },
  toggleLink,
});
/** What a person can do to a node; the names are those of the simulator's actions. */
type NodeAction = 'kill' | 'power-loss' | 'start' | 'pause' | 'isolate' | 'transfer' | 'remove';
const inspector = new Inspector<NodeAction>(byId('inspector'), {
  act: (kind, { id, up, paused_until_us: pausedUntilUs }) => {
    if (kind === 'pause' && up && player.timeUs < pausedUntilUs) act(kind, id, 0, 0);
    else act(kind, id);
  },
  isPossible: (kind, { up, damaged, role, voters }) => {
    if (kind === 'isolate') return true;
    if (kind === 'start') return !up && !damaged;
    if (kind === 'transfer') return up && role !== 'StateLeader';
    // Of two voters none can go; the simulator sees to it too.
    if (kind === 'remove') return voters.length > 2;
    return up;
  },
  toggleLink,
});

/** Shows the moment that the player is at. */
function show(): void {
  if (history === undefined) return;
  const { timeUs, playing } = player;
  moment = history.at(timeUs);
  const active = timeUs < ACTIVE_MS * 1000;
  ring.show(history, moment, selected);
  inspector.show(moment, selected, active);
  logs.show(moment);
  events.follow(history.events, timeUs);
  // Votes may come when the election is long decided.
  const last = history.events.findLast((each) => each.timeUs <= timeUs && each.kind !== 'vote');
  const words =
    last === undefined || last.timeUs === 0 ? 'The cluster has just started' : last.text;
  const time = `${(timeUs / 1000).toFixed(1)} ms`;
  byId('caption').textContent = words;
  byId('time').textContent = time;
  byId('completed').textContent = String(moment.completed);
  timeline.show(timeUs, `${time}: ${words}`);
  button('play').textContent = playing ? 'Pause' : 'Play';
  for (const id of ['split', 'heal']) button(id).disabled = !active;
  byId('too-late').hidden = active;
  button('add').disabled = !active || moment.nodes.length >= NODES.most;
  addressTimer ??= window.setTimeout(writeAddress, ADDRESS_DELAY);
}

/** What is shown, or will be once the run that was asked for is there. */
function wanted(): Setup {
  const isRunning = document.body.dataset['state'] === 'running';
  return isRunning ? setup : { ...setup, timeUs: player.timeUs };
}

function writeAddress(): void {
  clearTimeout(addressTimer);
  addressTimer = undefined;
  // Somebody has gone back or forth, and the page is about to hear of it.
  if (location.hash !== address) return;
  const next = formatSetup(wanted());
  if (next !== address) window.history.replaceState(null, '', next);
  address = location.hash;
}

/** Goes to a setup in a way that the browser's Back button undoes. */
function go(next: Setup, play: boolean): void {
  window.history.pushState(null, '', formatSetup(next));
  address = location.hash;
  void load(next, play);
}

/** Goes to a time and stays there. */
function seekByHand(timeUs: number): void {
  player.pause();
  player.seek(timeUs);
}

/** Does something to the cluster now: what was to come is discarded. */
function act(kind: string, node: number, value = 0, durationMs = ACTIVE_MS): void {
  actTogether([{ kind, node: node === 0 ? 0 : placeOf(node), value, durationMs }]);
}

function actTogether(deeds: readonly Omit<Action, 'atMs'>[]): void {
  const atMs = Math.floor((wanted().timeUs ?? player.timeUs) / 1000) + 1;
  if (atMs >= ACTIVE_MS) return;
  const actions = [
    ...setup.actions.filter((each) => each.atMs < atMs),
    ...deeds.map((deed) => ({ atMs, ...deed })),
  ];
  writeAddress();
  const { seed, nodes, scenario, slowness } = setup;
  const next = { seed, nodes, scenario, slowness, actions, timeUs: atMs * 1000 };
  go(next, player.playing);
}

/** Ends all faults, and starts the nodes that are down. */
function heal(): void {
  const down = moment?.nodes.filter(({ up, damaged }) => !up && !damaged) ?? [];
  const whole = { value: 0, durationMs: 0 };
  actTogether([
    { kind: 'heal', node: 0, ...whole },
    ...down.map(({ id }) => ({ kind: 'start', node: placeOf(id), ...whole })),
  ]);
}

/** Actions count the nodes in use. */
function placeOf(node: number): number {
  return (moment?.nodes.findIndex(({ id }) => id === node) ?? 0) + 1;
}

function toggleLink(from: number, to: number): void {
  const isCut = moment?.cuts.some((cut) => cut.from === from && cut.to === to) === true;
  act('cut', from, placeOf(to), isCut ? 0 : ACTIVE_MS);
}

/** Runs a setup and shows it. */
async function load(next: Setup, play: boolean): Promise<void> {
  setup = next;
  const number = ++loads;
  showSetup();
  document.body.dataset['state'] = 'running';
  byId('failure').textContent = '';
  try {
    const lines = await record(next);
    // Another one may have been asked for meanwhile.
    if (number !== loads) return;
    history = new History(lines);
  } catch (error) {
    if (number !== loads) return;
    byId('failure').textContent = String(error);
    document.body.dataset['state'] = 'failed';
    return;
  }
  byId('verdict').textContent =
    history.violation === ''
      ? 'Raft’s invariants hold after every event, and the clients’ history is linearizable.'
      : `Invariant violated: ${history.violation}`;
  byId('hash').textContent = history.hash;
  byId('loading').hidden = true;
  timeline.load(history);
  events.clear();
  player.load(history, next.timeUs ?? beginning(next, history));
  if (play) player.play();
  document.body.dataset['state'] = 'ready';
}

/** Where to begin when the setup does not say it: shortly before there is something to see. */
function beginning({ story: name }: Setup, { events: all }: History): number {
  const fromMs = stories.find((story) => story.name === name)?.fromMs;
  const first = all.find(({ kind }) => kind === 'election')?.timeUs ?? 0;
  return fromMs === undefined ? Math.max(first - 20_000, 0) : fromMs * 1000;
}

/** Shows what the setup says in the page's controls. */
function showSetup(): void {
  const { seed, nodes, scenario, slowness, story: name } = setup;
  byId('seed', HTMLInputElement).valueAsNumber = seed;
  byId('nodes', HTMLInputElement).valueAsNumber = nodes;
  byId('scenario', HTMLSelectElement).value = scenario;
  byId('command').textContent = [PROGRAM, ...argumentsOf(setup)]
    .map((word) => (word.includes(' ') ? `'${word}'` : word))
    .join(' ');
  player.slowness = slowness;
  const speed = SLOWNESS.findLastIndex((each) => each >= slowness);
  byId('speed', HTMLInputElement).valueAsNumber = Math.max(speed, 0);
  byId('speed-text').textContent = slowness === 1 ? 'real time' : `1/${slowness}`;
  const story = stories.find((each) => each.name === name);
  byId('story').textContent =
    story?.text ??
    'Click a node to inspect, kill or freeze it. Click a link to cut it in one direction. Each action changes the rest of the run.';
  for (const link of byId('stories').children) {
    if (link.getAttribute('href') === `#story=${name}`) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
}

/** Goes where the address says. A bare story stands for its setup. */
function followAddress(): void {
  address = location.hash;
  const said = parseSetup(address);
  const isBare = /^(#(story=[^&]*)?)?$/.test(address);
  const story = stories.find(({ name }) => name === (said.story ?? 'election'));
  const next = isBare && story !== undefined ? story.setup : said;
  // A link to a moment stays there.
  if (next.timeUs !== undefined) player.pause();
  void load(next, next.timeUs === undefined && player.mayMove);
}

/** Begins anew with what the controls say. */
function applyControls(): void {
  const scenario = byId('scenario', HTMLSelectElement).value;
  const { seed, nodes, slowness } = setup;
  const read = (id: string, otherwise: number): number => {
    const input = byId(id, HTMLInputElement);
    return input.validity.valid && input.value !== '' ? input.valueAsNumber : otherwise;
  };
  const next: Setup = {
    seed: read('seed', seed),
    nodes: read('nodes', nodes),
    scenario: isScenario(scenario) ? scenario : setup.scenario,
    slowness,
    actions: [],
  };
  go(next, player.mayMove);
}

function setSlowness(index: number): void {
  const slowness = SLOWNESS[Math.min(Math.max(index, 0), SLOWNESS.length - 1)] ?? setup.slowness;
  setup = { ...setup, slowness };
  showSetup();
  writeAddress();
}

function togglePlaying(): void {
  if (player.playing) player.pause();
  else player.play();
}

const speed = byId('speed', HTMLInputElement);
const keys: Readonly<Record<string, () => void>> = {
  ' ': togglePlaying,
  '.': () => player.step(1),
  ',': () => player.step(-1),
  n: () => player.skip(1),
  p: () => player.skip(-1),
  '+': () => setSlowness(speed.valueAsNumber + 1),
  '-': () => setSlowness(speed.valueAsNumber - 1),
  k: () => {
    const node = moment?.nodes.find(({ id }) => id === selected);
    if (node !== undefined) act(node.up ? 'kill' : 'start', node.id);
  },
  h: heal,
};

function buildPage(): void {
  for (const { name, title } of stories) {
    const link = document.createElement('a');
    link.href = `#story=${name}`;
    link.textContent = title;
    byId('stories').append(link);
  }
  for (const [name, text] of Object.entries(scenarios)) {
    byId('scenario', HTMLSelectElement).add(new Option(text, name));
  }
  showLegend(byId('legend'));
  const nodes = byId('nodes', HTMLInputElement);
  nodes.min = String(NODES.least);
  nodes.max = String(NODES.most);
  speed.max = String(SLOWNESS.length - 1);
}

function listen(): void {
  button('play').onclick = togglePlaying;
  button('back').onclick = () => player.step(-1);
  button('step').onclick = () => player.step(1);
  button('next').onclick = () => player.skip(1);
  button('previous').onclick = () => player.skip(-1);
  button('heal').onclick = heal;
  button('add').onclick = () => act('membership', 0, 1);
  // Nodes with an even number against those with an odd one.
  button('split').onclick = () => act('split', 0, 0b1010101010101010);
  button('random').onclick = () => {
    byId('seed', HTMLInputElement).valueAsNumber = Math.floor(Math.random() * 1_000_000);
    applyControls();
  };
  const share = button('share');
  const offer = share.textContent;
  const answer = (text: string): void => {
    share.textContent = text;
    setTimeout(() => (share.textContent = offer), ANSWER_MS);
  };
  share.onclick = () => {
    writeAddress();
    navigator.clipboard.writeText(location.href).then(
      () => answer('Copied'),
      () => answer('Copy the address bar instead'),
    );
  };
  speed.oninput = () => setSlowness(speed.valueAsNumber);
  for (const id of ['seed', 'nodes', 'scenario']) byId(id).onchange = applyControls;
  window.addEventListener('hashchange', followAddress);
  document.addEventListener('keydown', (event) => {
    const { target, key, ctrlKey, metaKey, altKey } = event;
    const typing =
      target instanceof HTMLSelectElement ||
      (target instanceof HTMLInputElement && target.type === 'number');
    const presses = target instanceof HTMLButtonElement && key === ' ';
    if (typing || presses || ctrlKey || metaKey || altKey) return;
    const action = keys[key.toLowerCase()];
    if (action === undefined) return;
    event.preventDefault();
    action();
  });
}

const problem = browserProblem();
if (problem !== undefined) {
  const notice = byId('no-jspi');
  notice.textContent = problem;
  notice.hidden = false;
} else {
  await whenBuilt('tools', 'the lesson', document.body);
  buildPage();
  listen();
  followAddress();
}
