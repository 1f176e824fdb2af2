/** The works that start and connect nodes. They run in a page and in Node.js, and return milliseconds. */
import type * as Backtab from '../../shim/src/index.ts';
import { median, timed } from './timing.ts';

export type Api = typeof Backtab;
type Options = Backtab.SpawnOptions & { readonly program: string };

/** Runs a program to its end, and returns what it printed. */
export async function run(backtab: Api, options: Options): Promise<string> {
  const node = backtab.spawn(options);
  const text = (stream: ReadableStream): Promise<string> => new Response(stream).text();
  const [stdout, stderr] = await Promise.all([text(node.stdout), text(node.stderr)]);
  const { status, message = '' } = await node.exited;
  if (status !== 0) throw new Error(`${options.args?.join(' ')}: ${message} ${stderr}`);
  return stdout;
}

export async function stop(nodes: readonly Backtab.Node[]): Promise<void> {
  for (const node of nodes) node.kill();
  for (const node of nodes) await node.exited;
}

/** Starts nodes of bench/net/traffic.cc, which listen on port 7071. */
async function withPeers<T>(
  backtab: Api,
  { program, names }: { readonly program: string; readonly names: readonly string[] },
  work: (network: string) => Promise<T>,
): Promise<T> {
  const network = crypto.randomUUID();
  const nodes: Backtab.Node[] = [];
  try {
    for (const name of names) {
      const node = backtab.spawn({ program, args: ['serve', '7071'], network, name });
      nodes.push(node);
      if ((await node.stdout.getReader().read()).done) throw new Error(`${name} has ended`);
    }
    return await work(network);
  } finally {
    await stop(nodes);
  }
}

/** As {@link run}, with `traffic` as the peer of connections.cc. */
export function runWithPeer(backtab: Api, options: Options, traffic: string): Promise<string> {
  const env = { PEER_HOST: 'peer', PEER_PORT: '7071' };
  return withPeers(backtab, { program: traffic, names: ['peer'] }, (network) =>
    run(backtab, { ...options, env, network }),
  );
}

/** A start and end of a program that does next to nothing. */
export function start(backtab: Api, options: Options): Promise<number> {
  return median(9, () => timed(() => run(backtab, options)));
}

export async function startAmongDisks(
  backtab: Api,
  program: string,
  size: number,
): Promise<number> {
  for (let i = 0; i < size; i++) await run(backtab, { program, disk: `one-of-many-${i}` });
  return start(backtab, { program, disk: 'one-of-many-0' });
}

export async function startAfterNodes(
  backtab: Api,
  program: string,
  size: number,
): Promise<number> {
  for (let i = 0; i < size; i++) await run(backtab, { program });
  return start(backtab, { program });
}

/** A connection to one of so many nodes, by its name or by its address. */
function connectAmongNodes(backtab: Api, program: string, size: number, isByName: boolean) {
  const names = Array.from({ length: size }, (_, i) => `peer${i}`);
  return withPeers(backtab, { program, names }, async (name) => {
    const network = backtab.network(name);
    const connect = async (host: string): Promise<string> => {
      const socket = new network.TCPSocket(host, 7071);
      const { remoteAddress } = await socket.opened;
      await socket.close();
      return remoteAddress;
    };
    const address = await connect('peer0');
    const twenty = async (): Promise<void> => {
      for (let i = 0; i < 20; i++) await connect(isByName ? 'peer0' : address);
    };
    return (await median(15, () => timed(twenty)).finally(() => network.leave())) / 20;
  });
}

export const connectByAddress = (backtab: Api, program: string, size: number): Promise<number> =>
  connectAmongNodes(backtab, program, size, false);

export const connectByName = (backtab: Api, program: string, size: number): Promise<number> =>
  connectAmongNodes(backtab, program, size, true);
