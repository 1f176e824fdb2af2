/**
 * The live cluster: C++ servers that agree by Raft, each in a worker of this tab with a disk and sockets
 * of its own. The page draws what they tell of themselves, and breaks them for real.
 */
import { browserProblem } from '../../../shim/src/index.ts';
import { byId, part } from '../part.ts';
import { showLegend } from '../raft/message-kinds.ts';
import { reloadOnReturn } from '../reload-on-return.ts';
import { Cluster } from './cluster.ts';
import { listenToControls } from './controls.ts';
import { runOneNode } from './one-node.ts';
import type { OnEnd } from './own-nodes.ts';
import { formatSetup, parseSetup } from './setup.ts';
import { View } from './view.ts';

/** What a node fails with when another tab has its name or its disk. */
const ELSEWHERE = ['EADDRINUSE', 'EBUSY'];

const setup = parseSetup(location.hash);
/** The network of the cluster; tabs that show one of the same size show the same. */
const name = `cluster-${setup.nodes}`;

function say(text: string): void {
  byId('failure').textContent = text;
}

const onEnd: OnEnd = (id, { code = '', message }, lastWords) => {
  // The page shows what another tab runs.
  if (ELSEWHERE.includes(code)) return;
  if (lastWords.includes('is damaged')) {
    say(
      `Node ${id} found corrupt data on its disk and refuses to start. “Wipe its disk” replaces it with a new node.`,
    );
  } else say(`Node ${id} exited unexpectedly: ${message ?? lastWords}`);
};

async function showOneNode(id: number): Promise<void> {
  document.title = `Node ${id} · backtab`;
  document.body.dataset['role'] = 'node';
  byId('alone').hidden = false;
  part(byId('alone'), 'b', HTMLElement).textContent = `node ${id}`;
  await runOneNode(
    id,
    name,
    setup,
    (ended, exit, lastWords) => {
      byId('alone').hidden = true;
      if (ELSEWHERE.includes(exit.code ?? '')) say(`Node ${id} is already running in another tab.`);
      else onEnd(ended, exit, lastWords);
    },
    () => {
      byId('alone').hidden = true;
      say(`Node ${id} was removed from the cluster, and its disk was deleted. Close this tab.`);
    },
  );
}

async function showCluster(): Promise<void> {
  byId('count').textContent = setup.nodes === 3 ? 'Three' : setup.nodes === 5 ? 'Five' : 'Seven';
  showLegend(byId('legend'));
  const cluster = new Cluster(name, setup, onEnd);
  const view = new View(cluster, say);
  listenToControls(cluster, view, say);
  await cluster.start();
  view.start();
  if (setup.story !== undefined) view.tell(setup.story);
}

const problem = browserProblem();
if (problem !== undefined) {
  byId('no-jspi').textContent = problem;
  byId('no-jspi').hidden = false;
} else {
  reloadOnReturn();
  addEventListener('hashchange', () => {
    // A node takes its options at its start.
    if (formatSetup(parseSetup(location.hash)) !== formatSetup(setup)) location.reload();
  });
  const query = new URLSearchParams(location.search);
  const node = Number(query.get('node'));
  // The page of a single server was here, and people have the address of its client.
  if (query.get('role') === 'client') location.replace('server.html?role=client');
  else if (Number.isInteger(node) && node > 0) void showOneNode(node);
  else void showCluster();
}
