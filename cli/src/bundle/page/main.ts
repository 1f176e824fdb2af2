/** The page of a bundle. It downloads the stack, runs it in one tab, and shows its site in every tab. */
import {
  browserProblem,
  listDisks,
  network,
  openDisk,
  type DiskSummary,
} from '../../../../shim/src/index.ts';
import {
  asPackage,
  inNetwork,
  load,
  RunningStack,
  unpack,
  type FoundPackage,
  type Plan,
} from '../../../../shim/src/stack/index.ts';
import { messageOf } from '../../errors.ts';
import type { Contents, Manifest } from '../manifest.ts';
import { downloadAll } from './downloads.ts';
import { find, NodeView, say, showLogs, showProgress, showSite } from './view.ts';

/** The part of the progress bar that stands for the download. The rest is for the start of the nodes. */
const DOWNLOAD_SHARE = 0.8;

/** After a reload, the lock of the page that has just gone may take this long to be free, in milliseconds. */
const HANDOVER_MS = 500;

/** How often and how long the page checks whether its disks are free. Then it lets the nodes report it. */
const [DISK_CHECKS, DISK_CHECK_MS] = [600, 50];

const home = new URL('.', document.baseURI);
const resetButton = find('#reset', HTMLButtonElement);
let downloaded: readonly Blob[] = [];

/** Returns the URL of a download in memory. `backtab bundle` makes the packages call this for their files. */
export function downloadedUrl(number: number): URL {
  return new URL(URL.createObjectURL(downloaded[number] ?? new Blob()));
}

/** A stack that is ready to start. */
interface Bundle {
  readonly plan: Plan;
  readonly packages: ReadonlyMap<string, FoundPackage>;
}

async function loadBundle(): Promise<Bundle> {
  // cast: `backtab bundle` has written these types.
  const manifest = JSON.parse(find('#manifest', HTMLScriptElement).text) as Manifest;
  const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);
  downloaded = await downloadAll(
    manifest.downloads,
    `backtab/bundle${home.pathname}`,
    (done, total) =>
      showProgress(
        `Downloading: ${megabytes(done)} of ${megabytes(total)} MB`,
        (DOWNLOAD_SHARE * done) / total,
      ),
  );
  // cast: as above.
  const contents = JSON.parse((await downloaded[manifest.contents]?.text()) ?? '') as Contents;
  const buffers = new Map<number, ArrayBuffer | undefined>();
  for (const [number] of contents.pieces)
    if (!buffers.has(number)) buffers.set(number, await downloaded[number]?.arrayBuffer());
  const pieces = contents.pieces.map(
    ([number, start, end]) =>
      new Uint8Array(buffers.get(number)?.slice(start, end) ?? new ArrayBuffer(0)),
  );
  // cast: as above.
  const plan = unpack(contents.plan, (number) => pieces[number]) as Plan;
  const packages = Object.entries(contents.packages).map(
    async ([name, url]) =>
      [name, { module: asPackage(await load(new URL(url, home).href), name) }] as const,
  );
  return { plan: await inOwnNetwork(plan), packages: new Map(await Promise.all(packages)) };
}

/** Disks belong to an origin, and one origin can have many bundles. A network across machines keeps its name. */
async function inOwnNetwork(plan: Plan): Promise<Plan> {
  if (plan.nodes.some(({ description }) => typeof description.carrier === 'object')) return plan;
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(home.pathname));
  const suffix = new DataView(digest).getUint32(0).toString(16).padStart(8, '0');
  return inNetwork(plan, `${plan.network.slice(0, 54)}-${suffix}`);
}

/** Resolves to the URL of the web site, if the stack has one. */
async function siteUrl({ open, network: name }: Plan): Promise<string | undefined> {
  const options = { scripts: true, workerUrl: new URL('service-worker.js', home) };
  return open && (await network(name).url(open.host, open.port, options));
}

/** Resolves when this tab is the one that runs the nodes. Until then it shows the site of the other tab. */
async function takeTurn(plan: Plan, site: Promise<string | undefined>): Promise<void> {
  const turn = new AbortController();
  const showOther = async (): Promise<void> => {
    say(
      'notice',
      'The servers run in another tab, which has their logs and the button Reset. This tab takes over when that one closes.',
    );
    const { open } = plan;
    if (open) await network(plan.network).waitForListener(open.host, open.port, turn);
    const url = await site;
    if (!turn.signal.aborted) showSite(url);
  };
  const timer = setTimeout(() => {
    showOther().catch((error: unknown) => turn.signal.aborted || fail(error));
  }, HANDOVER_MS);
  await new Promise((resolve, reject) => {
    // The lock is held until the page closes.
    const hold = (): Promise<never> => new Promise(() => resolve(undefined));
    navigator.locks.request(`backtab/bundle/${plan.network}`, hold).catch(reject);
  });
  clearTimeout(timer);
  turn.abort();
  say('notice');
}

/**
 * Resolves to the disks of a network when no node uses them. After a kill or a reload, a slow machine can take
 * longer to end a worker than a node waits for its disk.
 */
async function freeDisks(name: string): Promise<DiskSummary[]> {
  for (let checks = 0; ; checks++) {
    const disks = (await listDisks()).filter((disk) => disk.network === name);
    if (checks === DISK_CHECKS || disks.every(({ owner }) => owner === undefined)) return disks;
    await new Promise((resolve) => setTimeout(resolve, DISK_CHECK_MS));
  }
}

/** Starts the stack, and makes the button Reset start it anew. */
async function run(bundle: Bundle, site: Promise<string | undefined>): Promise<void> {
  const { plan, packages } = bundle;
  const waiting = new Set(plan.nodes.map(({ name }) => name));
  let isStarting = true;
  let isReset = false;
  const advance = (): void => {
    if (!isStarting) return;
    const share = ((1 - DOWNLOAD_SHARE) * waiting.size) / plan.nodes.length;
    showProgress(`Starting ${[...waiting].join(', ')}`, 1 - share);
  };
  const finish = (url: string | undefined): void => {
    if (isStarting) showSite(url);
    isStarting = false;
  };
  const toggle = (name: string): void =>
    stack.state(name) === 'exited' ? stack.start(name) : stack.kill(name);
  const views = new Map([...waiting].map((name) => [name, new NodeView(name, () => toggle(name))]));
  find('#nodes', HTMLElement).replaceChildren(
    ...Array.from(views.values(), (view) => view.element),
  );
  showLogs(true);
  advance();
  await freeDisks(plan.network);
  const stack = await RunningStack.start(plan, packages, {
    log: (text, name) => views.get(name)?.print(text),
    onchange(name, state, exit) {
      views.get(name)?.show(state, exit);
      if (state === 'running' || state === 'exited') waiting.delete(name);
      advance();
    },
  });
  resetButton.disabled = false;
  resetButton.onclick = () => {
    if (!confirm('Delete all data that this application has stored in this browser?')) return;
    [isStarting, isReset] = [false, true];
    reset(stack)
      .then(() => run(bundle, site))
      .catch(fail);
  };
  const report = (error: unknown): void => {
    // The logs beside it have the node's output.
    if (!isReset) say('problem', messageOf(error).split('. Its last output was:')[0]);
  };
  const ready = stack.ready().catch(report);
  // Nodes that do not serve the site, such as a worker, may start or fail after it is shown.
  const isServed = await stack.served().then(
    () => true,
    () => ready.then(() => false),
  );
  finish(isServed ? await site : undefined);
}

async function reset(stack: RunningStack): Promise<void> {
  resetButton.disabled = true;
  say('problem');
  showProgress('Resetting');
  try {
    await stack.killAll();
    for (const disk of await freeDisks(stack.network)) await openDisk(disk.name, disk).delete();
  } finally {
    resetButton.disabled = false;
  }
}

function fail(error: unknown): void {
  say('problem', messageOf(error));
  showSite(undefined);
}

async function main(): Promise<void> {
  if (!isSecureContext) throw new Error('This page must be served over HTTPS, or from localhost.');
  const problem = browserProblem();
  if (problem !== undefined) throw new Error(`This page cannot run: ${problem}.`);
  // The nodes end when the page is left, so a page from the back/forward cache has none.
  addEventListener('pageshow', ({ persisted }) => persisted && location.reload());
  const bundle = await loadBundle();
  const site = siteUrl(bundle.plan);
  // Its users report a failure.
  site.catch(() => undefined);
  await takeTurn(bundle.plan, site);
  await run(bundle, site);
}

main().catch(fail);
