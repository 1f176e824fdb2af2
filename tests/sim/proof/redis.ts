/** Known ways in which Redis loses what it has acknowledged. */
import type { SimConnection, SimulationOptions, World } from '../../../shim/src/sim/index.ts';
import { ask, Refusal } from './resp.ts';
import { gallery, withServer, type Scenario } from './scenario.ts';

const PORT = 6379;
const CONFIG = 'protected-mode no\nsave ""\ndir /data\n';

function server(name: string, config: string, program = 'redis-server.wasm') {
  const files = { '/data/redis.conf': CONFIG + config, '/data/users.acl': '' };
  return { name, program: gallery(program), args: ['/data/redis.conf'], files };
}

/** Adds users one by one, and saves each with a command. */
function savedUsers(save: readonly string[], program?: string): SimulationOptions {
  const saved: string[] = [];
  const session = async (connection: SimConnection): Promise<boolean> => {
    const users = await ask(connection, 'ACL', 'USERS');
    const lost = saved.filter((user) => !(Array.isArray(users) && users.includes(user)));
    if (lost.length > 0) throw new Error(`saved users are lost: ${lost.join(', ')}`);
    while (saved.length < 8) {
      const user = `user${saved.length + 1}`;
      await ask(connection, 'ACL', 'SETUSER', user, 'on', '>secret');
      const reply = await ask(connection, ...save);
      if (reply !== 'OK') throw new Error(`${save.join(' ')} answers ${String(reply)}`);
      saved.push(user);
    }
    return true;
  };
  return {
    nodes: [server('redis', save[0] === 'ACL' ? 'aclfile /data/users.acl\n' : '', program)],
    faults: ['power'],
    workload(world) {
      saved.length = 0;
      return withServer(world, ['redis', PORT], session);
    },
  };
}

/** Resolves to whether a replica has confirmed the write. */
async function addReplicated(connection: SimConnection, member: number): Promise<boolean> {
  const reply = await ask(connection, 'SADD', 'numbers', member);
  return !(reply instanceof Refusal) && (await ask(connection, 'WAIT', 1, 1000)) === 1;
}

async function requireMembers(
  world: World,
  host: string,
  members: readonly number[],
): Promise<void> {
  await withServer(world, [host, PORT], async (connection) => {
    const found = await ask(connection, 'SMEMBERS', 'numbers');
    if (!Array.isArray(found)) return false;
    const lost = members.filter((member) => !found.includes(String(member)));
    if (lost.length === 0) return true;
    throw new Error(`acknowledged writes are lost: ${lost.length} of ${members.length} on ${host}`);
  });
}

/** A primary with a replica that keeps everything on its disk. */
function replicated(primaryConfig: string): SimulationOptions {
  const replica = 'replicaof primary 6379\nappendonly yes\nappendfsync always\n';
  return {
    nodes: [
      server('primary', `repl-diskless-sync-delay 0\n${primaryConfig}`),
      server('replica', replica),
    ],
    faults: ['kill'],
    async workload(world) {
      const confirmed: number[] = [];
      const addUpTo = (count: number): Promise<void> =>
        withServer(world, ['primary', PORT], async (connection) => {
          while (confirmed.length < count) {
            if (!(await addReplicated(connection, confirmed.length))) return false;
            confirmed.push(confirmed.length);
          }
          return true;
        });
      await addUpTo(20);
      world.faults.heal();
      await addUpTo(21);
      await requireMembers(world, 'replica', confirmed);
    },
  };
}

/** A primary, a replica and a Sentinel. The client stays with a primary for as long as that answers. */
function failover(waits: boolean): SimulationOptions {
  const watch = [
    'sentinel resolve-hostnames yes',
    'sentinel monitor main primary 6379 1',
    'sentinel down-after-milliseconds main 500',
  ];
  const sentinel = server('sentinel', `${watch.join('\n')}\n`);
  return {
    nodes: [
      server('primary', 'repl-diskless-sync-delay 0\n'),
      server('replica', 'replicaof primary 6379\nrepl-diskless-sync-delay 0\n'),
      { ...sentinel, args: [...sentinel.args, '--sentinel'], waitFor: [`primary:${PORT}`] },
    ],
    faults: [],
    async workload(world) {
      const acknowledged: number[] = [];
      const announced = (event: string): Promise<void> =>
        new Promise((resolve) => world.onOutput((line) => line.includes(event) && resolve()));
      const [known, switched, demoted] = ['+slave ', '+switch-master ', '+convert-to-slave '].map(
        announced,
      );
      await known;
      await world.sleep(1000);
      const state = { isOver: false };
      const writing = withServer(world, ['primary', PORT], async (connection) => {
        for (let member = 0; !state.isOver; member++) {
          const isStored = waits
            ? await addReplicated(connection, member)
            : (await ask(connection, 'SADD', 'numbers', member)) === 1;
          if (isStored) acknowledged.push(member);
          await world.sleep(100);
        }
        return true;
      });
      await world.sleep(200 + 1000 * world.random());
      const reconnect = world.faults.partition(['primary'], ['replica', 'sentinel']);
      await switched;
      state.isOver = true;
      await writing;
      reconnect();
      await demoted;
      await requireMembers(world, 'replica', acknowledged);
    },
  };
}

const ports = ['redis'];
const finds = /acknowledged writes are lost/;

export const redisScenarios: Scenario[] = [
  {
    name: 'redis-acl-save',
    // Zeros in the file keep the server from starting.
    finds: /saved users are lost|because of ACL errors/,
    ...{ ports, seeds: 100, options: () => savedUsers(['ACL', 'SAVE']) },
  },
  {
    name: 'redis-config-rewrite',
    ports,
    seeds: 100,
    options: () => savedUsers(['CONFIG', 'REWRITE']),
  },
  {
    name: 'valkey-acl-save',
    ...{ ports: ['valkey-9'], seeds: 100 },
    options: () => savedUsers(['ACL', 'SAVE'], 'valkey-server.wasm'),
  },
  { name: 'redis-empty-primary', ports, seeds: 100, finds, options: () => replicated('') },
  {
    name: 'redis-persistent-primary',
    ...{ ports, seeds: 100, options: () => replicated('appendonly yes\nappendfsync always\n') },
  },
  { name: 'redis-failover', ports, seeds: 20, finds, options: () => failover(false) },
  { name: 'redis-failover-wait', ports, seeds: 20, options: () => failover(true) },
];
