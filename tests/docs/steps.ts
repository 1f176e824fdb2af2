/** What pages leave to their readers: what has to be there for a block, and what they then see. */
import { preview1Command } from '../../shim/src/wasi/testing/programs.ts';
import { isLong } from '../support/settings.ts';
import { blockOf } from './blocks.ts';
import type { Shell } from './shell.ts';

/** Does what a reader does with the text of a block. */
type Step = (shell: Shell, text: string) => Promise<void>;

const prints =
  (expected: RegExp): Step =>
  (shell, text) =>
    shell.run(text, expected);

/** A server that takes the ports of those before it. */
const servesAlone =
  (ready?: RegExp): Step =>
  async (shell, text) => {
    await shell.endAll();
    await shell.serve(text, ready);
  };

/** The same in the first line, and in the others its clients. */
const servesTheRest =
  (ready?: RegExp, expected?: RegExp): Step =>
  async (shell, text) => {
    const [server = '', ...clients] = text.split('\n');
    await servesAlone(ready)(shell, server);
    await shell.run(clients.join('\n'), expected);
  };

const kvReady = /ready to accept connections/;
const joined = /is in the network/;
const hello = /^hello$/m;

/** The server at nats.example, as docs/machines.md sets it up; one that is open asks for no token. */
async function serveNats(shell: Shell, { open = true } = {}): Promise<void> {
  await shell.endAll();
  await shell.run(blockOf('docs/machines.md', 'openssl req').text);
  const configuration = blockOf('docs/machines.md', 'listen: ')
    .text.replaceAll('/etc/nats', '.')
    .replace('/var/lib/nats', 'nats');
  shell.write('nats.conf', open ? configuration.replace(/^authorization.*/m, '') : configuration);
  await shell.serve('.toolchain/nats/usr/sbin/nats-server -c nats.conf', /Server is ready/);
}

/** What is written at one port is read at the other. */
const replicates = (shell: Shell, from: number, to: number): Promise<void> =>
  shell.run(`redis-cli -p ${from} SET at ${to}; redis-cli -p ${to} GET at`, RegExp(`^OK\n${to}\n`));

/** By page, and by how a block of `sh` begins. Any other block only has to succeed. */
export const steps: Readonly<Record<string, Readonly<Record<string, Step>>>> = {
  'README.md': {
    // The suite `first-run` is its first command, and all this is the second.
    'make demo': () => Promise.resolve(),
    './backtab up': servesTheRest(undefined, hello),
  },
  'docs/cli.md': {
    './backtab run --disk kv': servesAlone(kvReady),
    './backtab up': servesAlone(/^client \| OK$/m),
    'redis-cli GET': prints(hello),
  },
  'docs/contributing.md': {
    // Short runs compile these tests once, with the sanitizers.
    'build/native/raft-core': (shell, text) =>
      isLong() ? shell.run(text, /PASSED +\] [1-9]/) : Promise.resolve(),
  },
  'docs/machines.md': {
    './backtab run --carrier': async (shell, text) => {
      await serveNats(shell);
      await shell.run('cp build/wasm/examples/kv/kv-{server,client}.wasm .');
      const [server = '', client = ''] = text.split('\n');
      await shell.serve(server, kvReady);
      await shell.run(client, /^OK$/m);
    },
    './backtab join': async (shell, text) => {
      await shell.serve(text, joined);
      await shell.run('redis-cli GET x', /^1$/m);
    },
    NODE_EXTRA_CA_CERTS: async (shell, text) => {
      await serveNats(shell, { open: false });
      await shell.serve(text, joined);
    },
  },
  'docs/outside.md': {
    './backtab run --connect': async (shell, text) => {
      await shell.serve('build/native/examples/kv/kv-server --data kv', kvReady);
      await shell.run(text);
      await shell.run('redis-cli GET greeting', hello);
    },
    BACKTAB_GATEWAY_TOKEN: (shell, text) => shell.serve(text, /^ws:/),
  },
  'docs/page-api.md': {
    'npx jco': async (shell, text) => {
      shell.write('old.wasm', await preview1Command('hello'));
      await shell.run(`${text}./backtab run component.wasm`, hello);
    },
  },
  'docs/raftd.md': {
    'peers=1=127.0.0.1': prints(hello),
    './backtab up': async (shell, text) => {
      await servesAlone()(shell, text);
      await replicates(shell, 6371, 6373);
    },
    'peers=1=node1': async (shell, text) => {
      await serveNats(shell);
      await shell.serve(text);
    },
    'echo 127.0.0.1': async (shell, text) => {
      await shell.serve(text, joined);
      await replicates(shell, 6371, 6379);
    },
    'build/native/raft-wasm/raftd --id 4': async (shell, text) => {
      await shell.endAll();
      await shell.run(blockOf('docs/raftd.md', 'peers=1=127.0.0.1').text);
      await shell.serve(text);
      await replicates(shell, 6371, 6374);
    },
  },
  'docs/redis.md': {
    'session=': async (shell, text) => {
      await shell.serve('build/native/raft-wasm/raftd --id 1 --peers 1=127.0.0.1:7001 --data raft');
      await shell.run(text, /^1\n1\n$/);
    },
  },
  'docs/tool-api.md': {
    'node check.mjs': prints(/^nodes\[0\]\.disk: expected a name \(1 to 63 characters/),
    'node echo.mjs': async (shell, text) => {
      await serveNats(shell);
      await shell.serve(text, /^echo listens at 10\./);
      const join = './backtab join --nats tls://nats.example --network demo --forward 7:echo:7';
      await shell.serve(join, joined);
      await shell.run('exec 3<>/dev/tcp/127.0.0.1/7; echo hello >&3; head -n 1 <&3', hello);
    },
  },
  'examples/gallery/README.md': {
    'make gallery': async (shell, text) => {
      const [build = '', start = ''] = text.split('\n');
      await shell.run(build, /^redis: .*redis-server\.wasm/m);
      await shell.serve(start, /Ready to accept connections/);
      await replicates(shell, 6379, 6379);
    },
  },
  'examples/http/README.md': {
    cmake: servesAlone(/is at port 8080/),
    './backtab run': async (shell, text) => {
      await servesTheRest(/is at port 80/)(shell, text);
      await shell.run('curl --silent localhost:8080/readme.txt | cmp - README.md');
    },
  },
  'examples/kv/README.md': { './backtab run': servesTheRest(kvReady, /^OK$/m) },
  'examples/leveldb/README.md': { './backtab run': prints(/^found 100$[^]*^readseq +:/m) },
  'examples/rust/README.md': {
    './backtab run --disk': prints(/^entries: 1$[^]*^entries: 2$/m),
    './backtab run --profile build/talk --name': (shell, text) => shell.start(text, /listening/),
    './backtab run --profile build/talk \\': prints(/^HELLO$/m),
  },
  'examples/sqlite/README.md': { 'make gallery': prints(/^\d{4}-\d\d-\d\d [\d:]{8}$/m) },
};
