/** Clients of etcd's JSON gateway that use a few keys together, and record what they see. */
import {
  keyValueModel,
  OperationHistory,
  type KeyValueInput,
  type SimConnection,
  type World,
} from '../../../shim/src/sim/index.ts';
import { pick } from './raftd-clients.ts';
import { unlessCut } from './scenario.ts';

/** Writes with an unknown outcome after which a key is left alone. Each doubles the checker's work. */
const MOST_UNKNOWN = 3;

interface Reply {
  readonly kvs?: { value: string }[];
  readonly succeeded?: boolean;
}

function requestOf(input: KeyValueInput): [method: string, body: object] {
  const key = btoa(input.key ?? '');
  if (input.f === 'get') return ['range', { key }];
  const put = { key, value: btoa(`${input.value}`) };
  if (input.f !== 'cas') return ['put', put];
  const compare = [{ key, target: 'VALUE', value: btoa(`${input.expected}`) }];
  return ['txn', { compare, success: [{ request_put: put }] }];
}

/** Resolves to undefined if etcd answers with an error, after which a write may still take effect. */
async function ask(connection: SimConnection, input: KeyValueInput): Promise<Reply | undefined> {
  const [method, request] = requestOf(input);
  const body = JSON.stringify(request);
  await connection.write(
    `POST /v3/kv/${method} HTTP/1.1\r\nHost: etcd\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  );
  if (!(await connection.readLine()).includes(' 200 ')) return undefined;
  let length = NaN;
  for (let line; (line = await connection.readLine()) !== '';)
    length = Number(/^Content-Length: (\d+)/.exec(line)?.[1] ?? length);
  return JSON.parse(new TextDecoder().decode(await connection.read(length))) as Reply;
}

/** The clients of one run. */
export class EtcdClients {
  readonly history = new OperationHistory(keyValueModel);
  isStopping = false;
  readonly #world: World;
  readonly #keys: { key: string; unknown: number; latest?: string }[] = [];
  #writes = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Runs one client until {@link isStopping}. It moves to another member after an error. */
  async run(members: readonly string[], onwritten: () => void): Promise<void> {
    const world = this.#world;
    let connection: SimConnection | undefined;
    while (!this.isStopping) {
      await world.sleep(300 * world.random());
      connection ??= await this.#connect(pick(world, members));
      if (connection === undefined) continue;
      const live = () => this.#keys.filter(({ unknown }) => unknown < MOST_UNKNOWN);
      while (live().length < 3) this.#keys.push({ key: `key${this.#keys.length}`, unknown: 0 });
      const state = pick(world, live());
      const [{ key, latest: expected = 'none' }, value] = [state, `${++this.#writes}`];
      const input = pick<KeyValueInput>(world, [
        { f: 'get', key },
        { f: 'put', key, value },
        { f: 'cas', key, expected, value },
      ]);
      const reply = await this.#perform(connection, input);
      if (reply === undefined) {
        if (input.f !== 'get') state.unknown++;
        connection.close();
        connection = undefined;
      } else if (input.f === 'put' || reply.succeeded === true) {
        state.latest = value;
        onwritten();
      }
    }
    connection?.close();
  }

  /** Waits for an answer of this member for each key. */
  async readAll(member: string): Promise<void> {
    for (const { key } of this.#keys) {
      for (let reply; reply === undefined;) {
        const connection = await this.#connect(member);
        reply = connection && (await this.#perform(connection, { f: 'get', key }));
        connection?.close();
        if (reply === undefined) await this.#world.sleep(200);
      }
    }
  }

  #connect(member: string): Promise<SimConnection | undefined> {
    return unlessCut(this.#world.connect(member, 2379, { timeoutMs: 1000 }));
  }

  async #perform(connection: SimConnection, input: KeyValueInput): Promise<Reply | undefined> {
    const operation = this.history.invoke(input);
    const reply = await unlessCut(ask(connection, input));
    if (reply === undefined) {
      if (input.f === 'get') operation.fail();
    } else if (input.f === 'get') operation.ok(reply.kvs?.[0] ? atob(reply.kvs[0].value) : null);
    else operation.ok(input.f === 'cas' ? reply.succeeded === true : undefined);
    return reply;
  }
}
