/** Redis with 50 clients, from the first request on: neither the server nor its clients are warmed up. */
import { join } from 'node:path';
import { browserTitle, type BrowserName } from '../../cli/src/browsers.ts';
import { choosePort } from '../../cli/src/host/profile.ts';
import type * as Redis from '../../ports/redis/server.ts';
import { firstAnswer } from '../../ports/testing.ts';
import { ServerProject } from '../../servers/testing.ts';
import { root, Tool } from '../../tests/e2e/support/tool.ts';
import { open } from '../../tests/nodejs/support.ts';
import { mainBrowsers } from '../support/in-browsers.ts';
import type { Row } from '../support/rows.ts';
import { nativeClients, tabClients } from './clients.ts';
import { redis, startNatively } from './servers.ts';

const CLIENTS = 50;
const PORT = 6379;
const cold = { milliseconds: 3000, warmUpMs: 0 };

async function rateAt(port: number): Promise<number> {
  return (await nativeClients('redis', port, cold)(CLIENTS)).perSecond;
}

async function onLinux(): Promise<number> {
  const port = await choosePort();
  const stop = startNatively(redis, port);
  try {
    await firstAnswer(() => open({ host: '127.0.0.1', port }).then((socket) => socket.destroy()));
    return await rateAt(port);
  } finally {
    await stop();
  }
}

async function inNodejs(): Promise<number> {
  using project = new ServerProject();
  await using server = await (await project.load<typeof Redis>('redis')).start();
  return await rateAt(server.port);
}

/** The rates of a new server in a tab, first from another tab, and then of another through a port. */
async function inBrowser(browser: BrowserName): Promise<[fromTab: number, published: number]> {
  const tool = new Tool(browser);
  const start = async (...flags: string[]): Promise<void> => {
    const program = join(root, 'build/gallery', redis.program);
    const server = tool.start([...flags, program, ...redis.args('0.0.0.0', PORT, '/')]);
    await server.printed(/Ready to accept connections/);
  };
  try {
    await start('--name=server');
    const fromTab = await tabClients(tool, 'redis', ['server', PORT], [], cold)(CLIENTS);
    const port = await choosePort();
    await start('--name=published', `--publish=${port}:${PORT}`);
    return [fromTab.perSecond, await rateAt(port)];
  } finally {
    await tool.dispose();
  }
}

/** Measures Redis in Node.js and in tabs, beside Debian's build. */
export async function measureRedis(): Promise<Row[]> {
  const common = {
    table: 'servers',
    what: `Redis \`SET\`, ${CLIENTS} clients`,
    unit: 'requests/s',
    baseline: { name: 'Linux', value: await onLinux() },
  } as const;
  const byPort = 'Linux, through a published port';
  const rows: Row[] = [{ ...common, where: 'Node.js', client: byPort, value: await inNodejs() }];
  for (const browser of mainBrowsers) {
    const [fromTab, published] = await inBrowser(browser);
    const where = browserTitle(browser);
    rows.push(
      { ...common, where, client: 'another tab', value: fromTab },
      { ...common, where, client: byPort, value: published },
    );
  }
  return rows;
}
