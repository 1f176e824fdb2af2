import { whenBuilt } from './build-progress.ts';
import { byId, part } from './part.ts';

/** The time without input after which a visitor has finished. It suffices to read a reply. */
const IDLE_MS = 15_000;
const CHECK_MS = 500;

function openCluster(): void {
  // Under the page's own name, reloading would never end.
  history.replaceState(null, '', `./${location.search}${location.hash}`);
  location.reload();
}

/**
 * Shows the progress of the cluster's build on building.html, and then loads the cluster, which the demo's
 * server has at the same address from then on.
 *
 * @param isInUse - whether leaving the page would interrupt the visitor, even without recent input
 */
export async function continueToCluster(isInUse: () => Promise<boolean>): Promise<void> {
  let lastInputMs = -Infinity;
  for (const type of ['keydown', 'input', 'paste', 'pointerdown']) {
    // The terminal stops these events from bubbling.
    addEventListener(type, () => (lastInputMs = performance.now()), { capture: true });
  }
  const ready = byId('cluster-ready');
  part(ready, 'button', HTMLButtonElement).onclick = openCluster;
  await whenBuilt('cluster', 'the Raft cluster', byId('cluster-build'));
  while ((await isInUse()) || performance.now() - lastInputMs < IDLE_MS) {
    ready.hidden = false;
    await new Promise((resolve) => setTimeout(resolve, CHECK_MS));
  }
  openCluster();
}
