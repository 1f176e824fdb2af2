import { applyOnChange } from '../fault-control.ts';
import { byId } from '../part.ts';
import { leaderOf } from '../raft/history.ts';
import type { Cluster } from './cluster.ts';
import { act, runsElsewhere } from './node-actions.ts';
import { formatSetup, type Setup } from './setup.ts';
import { simulatorLink } from './simulator-link.ts';
import type { View } from './view.ts';

/** Gives the buttons that are for the whole cluster something to do. */
export function listenToControls(cluster: Cluster, view: View, say: (text: string) => void): void {
  const { setup, links } = cluster;
  const on = (id: string, act: () => unknown): void => {
    byId(id, HTMLButtonElement).onclick = () => {
      say('');
      void act();
    };
  };
  on('kill-leader', async () => {
    const leader = leaderOf(view.nodes);
    if (leader !== undefined) say(await act(cluster, 'kill', leader));
  });
  on('revive', () => {
    for (const id of cluster.ids) cluster.startNode(id);
  });
  on('split', () => {
    // Nodes with an even number against those with an odd one.
    const far = cluster.ids.filter((id) => id % 2 === 0);
    return links.split(far, cluster.ids);
  });
  on('add', () => {
    say(
      `Node ${cluster.add(true)} joins as a learner. Promote it to a voter when it has caught up.`,
    );
  });
  on('heal', async () => {
    byId('delay', HTMLSelectElement).value = '0';
    // One that is killed while this takes its time has to stay down.
    const { down } = cluster;
    await Promise.all([
      links.slow(cluster.ids, 0),
      links.mend(),
      ...cluster.ids.flatMap((id) => [cluster.freeze(id, false), cluster.setDisk(id, {})]),
    ]);
    for (const id of down) cluster.startNode(id);
  });
  const delay = byId('delay', HTMLSelectElement);
  applyOnChange(delay, () => links.slow(cluster.ids, Number(delay.value)));

  on('start-over', async () => {
    if (cluster.elsewhere !== undefined) {
      say(runsElsewhere(cluster.elsewhere));
      return;
    }
    await cluster.destroy();
    location.reload();
  });
  const change = (changed: Partial<Setup>): void => {
    location.hash = formatSetup({ ...setup, ...changed });
  };
  const nodes = byId('size', HTMLSelectElement);
  nodes.value = String(setup.nodes);
  nodes.onchange = () => change({ nodes: Number(nodes.value) });
  const speed = byId('speed', HTMLSelectElement);
  speed.value = String(setup.slowness);
  speed.onchange = () => change({ slowness: Number(speed.value) });
  const preVote = byId('pre-vote', HTMLInputElement);
  preVote.checked = setup.preVote;
  preVote.onchange = () => change({ preVote: preVote.checked });
  const checkQuorum = byId('check-quorum', HTMLInputElement);
  checkQuorum.checked = setup.checkQuorum;
  checkQuorum.onchange = () => change({ checkQuorum: checkQuorum.checked });
  const elsewhere = byId('own-tab', HTMLAnchorElement);
  const address = (): void => {
    elsewhere.href = `?node=${cluster.nextId}${formatSetup(setup)}`;
  };
  // A middle click opens the address that is there when the button goes down.
  elsewhere.onpointerdown = address;
  elsewhere.onclick = elsewhere.onauxclick = ({ button }) => {
    address();
    const id = cluster.giveNextId();
    // The other button opens a menu, in which a tab may be chosen or not.
    if (button !== 2) {
      say(`Node ${id} is starting in a new tab. It appears here when the cluster has added it.`);
    }
  };
  const simulator = byId('simulator', HTMLAnchorElement);
  simulator.onclick = () => {
    simulator.href = simulatorLink(view.nodes, links.cuts);
  };
}
