/**
 * The demo: a key-value server and its client, both C++, as two nodes of this page. With
 * `?role=client` the page runs a client only, for the server in another tab. It is also the front page
 * while the cluster is being built.
 */
import { browserProblem, network, spawn } from '../../shim/src/index.ts';
import { continueToCluster } from './building.ts';
import { DiskPanel } from './disk-panel.ts';
import { NetworkPanel } from './network-panel.ts';
import { NodePanel } from './node-panel.ts';
import { byId } from './part.ts';
import { reloadOnReturn } from './reload-on-return.ts';

const NETWORK = 'demo';
const SERVER = 'server';
const CLIENT = 'client';
const PORT = '6379';
const DISK = 'kv';

/** What a node fails with when another tab has its name or its disk. */
const SERVER_ELSEWHERE = ['EADDRINUSE', 'EBUSY'];

const programs = {
  server: new URL('programs/kv-server.wasm', document.baseURI),
  client: new URL('programs/kv-client.wasm', document.baseURI),
};

/** Shows one of the page's notices, which are in its HTML, and hides the others. */
function notice(id?: 'no-jspi' | 'server-elsewhere'): void {
  for (const section of byId('notices').children) {
    section.toggleAttribute('hidden', section.id !== id);
  }
}

const nodes = byId('nodes');

function addClient(name?: string): NodePanel {
  const client = new NodePanel(nodes, {
    title: 'C++ client',
    interactive: true,
    spawn: {
      program: programs.client,
      args: [SERVER, PORT],
      network: NETWORK,
      terminal: true,
      ...(name === undefined ? {} : { name }),
    },
    stop: (panel) => panel.closeInput(),
    stopTitle: 'Closes the client’s standard input, like Ctrl-D, so that it exits',
  });
  for (const button of byId('suggestions').querySelectorAll('button')) {
    button.onclick = () => client.enter(button.textContent);
  }
  byId('suggestions').hidden = false;
  return client;
}

/** Asks the server to end, as any client could: by a node that lives for one command. */
function shutServerDown(): void {
  // The server's panel shows the result.
  void spawn({ program: programs.client, args: [SERVER, PORT, 'SHUTDOWN'], network: NETWORK })
    .exited;
}

function runServerAndClient(): void {
  let client: NodePanel | undefined;
  let printed = '';
  const server = new NodePanel(nodes, {
    title: 'C++ server',
    interactive: false,
    spawn: {
      program: programs.server,
      args: ['--port', PORT, '--data', '/data'],
      network: NETWORK,
      name: SERVER,
      disk: DISK,
      terminal: { stdout: true, stderr: true },
    },
    stop: shutServerDown,
    stopTitle: 'Sends the SHUTDOWN command, so that the server exits',
    onOutput: (text) => {
      if (client !== undefined) return;
      printed += text;
      if (!printed.includes('ready to accept connections')) return;
      client = addClient(CLIENT);
      client.start();
      client.focus();
    },
    onExit: ({ code = '' }) => {
      if (SERVER_ELSEWHERE.includes(code)) notice('server-elsewhere');
    },
  });
  byId('try-again').onclick = () => {
    notice();
    void server.restart();
  };
  server.start();
  if (document.body.id !== 'building') return;
  void continueToCluster(async () => {
    // A client in another tab would lose its server.
    const names = (await network(NETWORK).inspect()).map(({ name }) => name);
    return (
      client?.hasUnsentLine === true || names.some((name) => name !== SERVER && name !== CLIENT)
    );
  });
}

function runClient(): void {
  document.title = 'Client · backtab';
  byId('about').hidden = true;
  byId('about-client').hidden = false;
  const client = addClient();
  client.start();
  client.focus();
}

const problem = browserProblem();
if (problem !== undefined) {
  byId('no-jspi').append(problem);
  notice('no-jspi');
} else {
  reloadOnReturn();
  if (new URLSearchParams(location.search).get('role') === 'client') runClient();
  else runServerAndClient();
  new DiskPanel(byId('disk'), DISK, NETWORK).show();
  new NetworkPanel(byId('network'), NETWORK).show();
}
