/**
 * The same pages cause the same requests and show the same on an ordinary server and in a bundle, apart
 * from the differences that the manual lists. Two regular expressions select a part:
 *
 *     BACKTAB_PROBES='^(img|turbo)/absolute' BACKTAB_SITES='https name csp'
 *
 * BACKTAB_PATIENCE is the number of seconds after which a page's unfinished cases fail.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { browserNames } from '../../../cli/src/browser/browsers.ts';
import { browserSetting } from '../../support/settings.ts';
import { differences } from './differences.ts';
import { Internet } from './internet.ts';
import { compare, type Aspect } from './outcome.ts';
import { pagesWith, requestedFiles, responsesOf, type Case, type ProbePage } from './pages.ts';
import { libraryFiles } from './probes/libraries.ts';
import { Visit, type Site } from './visit.ts';

const root = join(import.meta.dirname, '../../..');
const scratch = mkdtempSync(join(tmpdir(), 'backtab-differential-'));
const at = (path: string): string => join(scratch, path);
const run = (program: string, ...args: string[]): void =>
  void execFileSync(program, args, { cwd: scratch });
const backtab = (...args: string[]): void => run('node', join(root, 'backtab'), ...args);
const wantedProbes = new RegExp(process.env['BACKTAB_PROBES'] ?? '');
const wantedSites = new RegExp(process.env['BACKTAB_SITES'] ?? '');

const source = join(import.meta.dirname, 'recording-server.c');
run('cc', '-pthread', source, '-o', 'server');
backtab('cc', '-pthread', source, '-o', 'server.wasm');
const internet = new Internet(scratch);
const browserName = browserSetting();
const browser = await internet.launch(browserName);
after(async () => {
  await browser.close();
  rmSync(scratch, { recursive: true, force: true });
});

const schemes = ['http', 'https'];
/** With `csp`, every response has `default-src 'self'`. */
const policies = ['plain', 'csp'];
const hostnames = {
  unset: { origin: `http://web:${internet.port}`, port: internet.port, hostname: undefined },
  name: { origin: 'http://app.test', port: 80, hostname: 'app.test' },
  loopback: {
    origin: `http://127.0.0.1:${internet.port}`,
    port: internet.port,
    hostname: '127.0.0.1',
  },
};

/** Also installs the libraries, when a page first needs one. */
function writeResponses(pages: readonly ProbePage[], origin: string, policy: string): void {
  if (JSON.stringify(pages).includes('/libraries/') && !existsSync(at('libraries'))) {
    cpSync(join(import.meta.dirname, 'libraries'), at('libraries'), { recursive: true });
    run(
      'npm',
      'ci',
      '--prefix=libraries',
      '--ignore-scripts',
      '--no-audit',
      '--no-update-notifier',
      '--prefer-offline',
    );
  }
  const cwd = at('libraries/node_modules');
  const files = globSync(libraryFiles, { cwd }).map((path): [string, Buffer] => [
    `/libraries/${path}`,
    readFileSync(join(cwd, path)),
  ]);
  writeFileSync(at('responses'), responsesOf(pages, origin, policy === 'csp', files));
}

/** Visits each page until its cases have no faults, and asserts that they have none at the end. */
async function check(
  site: Omit<Site, 'strays'>,
  pages: readonly ProbePage[],
  faultsOf: (visit: Visit, probe: Case) => string[],
): Promise<Visit> {
  await using cleanup = new AsyncDisposableStack();
  const context = await browser.createBrowserContext({
    downloadBehavior: { policy: 'allow', downloadPath: at('downloads') },
  });
  cleanup.defer(() => context.close());
  internet.strays = [];
  const visit = await Visit.start(context, { ...site, strays: internet.strays });
  for (const page of pages) await visit.run(page, (probe) => faultsOf(visit, probe).length === 0);
  const cases = pages.flatMap((page) => page.cases);
  const faults = cases.flatMap((probe) =>
    faultsOf(visit, probe).map((fault) => `${probe.name} ${fault}`),
  );
  const explained = cases.flatMap(({ name }) => visit.outcome(name).strays);
  for (const stray of internet.strays) {
    const { hostname, pathname, href } = stray.url;
    // Browsers also call their makers, and look for an icon.
    const isOfTest =
      /^(web|127\..*|.*localhost|.*\.test)$/.test(hostname) && pathname !== '/favicon.ico';
    if (isOfTest && !explained.includes(stray)) faults.push(`${stray.to}: ${href}`);
  }
  assert.ok(faults.length === 0, [`At ${site.url}:`, ...faults, visit.log].join('\n'));
  return visit;
}

/** A probe that does nothing on an ordinary server would prove nothing. */
async function checkOrdinary(pages: readonly ProbePage[], policy: string): Promise<Visit> {
  const { origin } = hostnames.loopback;
  writeResponses(pages, origin, policy);
  using server = spawn(at('server'), ['127.0.0.1', '0', at('responses')]);
  internet.ordinaryPort = Number(String((await once(server.stdout, 'data'))[0]));
  return await check({ url: `${origin}/`, origin, isBundle: false }, pages, (visit, probe) => {
    const { received, shown } = visit.outcome(probe.name);
    const faults = requestedFiles(probe)
      .filter((name) => !received.some(({ path }) => path.endsWith(`/${name}`)))
      .map((name) => `does not request ${name}`);
    return shown === undefined || /error|failed/i.test(shown)
      ? [...faults, `shows ${shown}`]
      : faults;
  }).finally(() => (internet.ordinaryPort = undefined));
}

/** Where a case in a bundle disagrees with the ordinary server and the manual. */
function disagreements(ordinary: Visit, bundled: Visit, name: string, site: string): string[] {
  const found = compare(ordinary.outcome(name), bundled.outcome(name));
  const differsIn = (aspects: readonly Aspect[]): boolean =>
    found.some(([aspect]) => aspects.includes(aspect));
  const rows = Object.entries(differences)
    .flatMap(([row, entries]) => entries.map((entry) => ({ row, ...entry })))
    .filter(({ cases }) => cases.test(`${name} ${browserName} ${site}`));
  const allowed: Aspect[] = rows.flatMap(({ aspects }) => aspects);
  const faults = found
    .filter(([aspect]) => !allowed.includes(aspect))
    .map(([aspect, text]) => `${aspect}: ${text}`);
  for (const { row, aspects, log, isRace } of rows) {
    if (!isRace && !differsIn(aspects)) faults.push(`contradicts the row "${row}"`);
    if (log?.test(bundled.log) === false) faults.push(`does not log ${log}`);
  }
  if (
    differsIn(['host']) &&
    differsIn(['requests', 'shown', 'unfinished']) &&
    !rows.some(({ log }) => log)
  )
    faults.push("ends in the host's 404, and needs a message in the log");
  return faults;
}

test('the manual has a row for each difference, and each row has a probe', () => {
  const manual = readFileSync(join(root, 'docs/reference/limits.md'), 'utf8');
  const table = /# Differences from an ordinary server[^]*?---\|\n([^]*?)\n\n/.exec(manual)?.[1];
  assert.deepEqual(table?.match(/(?<=^\| ).*?(?= \|)/gm), Object.keys(differences));
  const names = pagesWith(() => true).flatMap(({ cases }) => cases.map(({ name }) => name));
  const texts = [names, [...browserNames], schemes, Object.keys(hostnames), policies].reduce(
    (starts, words) => starts.flatMap((start) => words.map((word) => `${start} ${word}`)),
  );
  for (const { cases } of Object.values(differences).flat())
    assert.ok(
      texts.some((text) => cases.test(text)),
      `No case matches ${cases}.`,
    );
});

for (const policy of policies) {
  const pages = pagesWith(
    ({ name, only = browserName, violatesPolicy }) =>
      wantedProbes.test(name) && only === browserName && !(violatesPolicy && policy === 'csp'),
  );
  let ordinaryVisit: Promise<Visit> | undefined;
  for (const [kind, { origin, port, hostname }] of Object.entries(hostnames)) {
    for (const scheme of schemes) {
      const site = `${scheme} ${kind} ${policy}`;
      if (!wantedSites.test(site) || pages.length === 0) continue;
      test(`a bundle behaves like an ordinary server: ${site}`, async () => {
        const ordinary = await (ordinaryVisit ??= checkOrdinary(pages, policy));
        const path = `${kind}/${policy}/`;
        if (!existsSync(at(`www/${path}`))) {
          writeResponses(pages, origin, policy);
          const args = ['0.0.0.0', String(port), '/data/responses'];
          const nodes = [
            { name: 'web', program: 'server.wasm', args, file: ['/data/responses=responses'] },
          ];
          writeFileSync(
            at('stack.json'),
            JSON.stringify({ open: `web:${port}`, hostname, bar: false, nodes }),
          );
          backtab('bundle', 'stack.json', `www/${path}`);
        }
        const url = `${internet.hostOrigin(scheme)}/${path}`;
        await check({ url, origin, isBundle: true }, pages, (visit, { name }) =>
          disagreements(ordinary, visit, name, site),
        );
      });
    }
  }
}
