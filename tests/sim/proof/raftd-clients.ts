/** Clients of raftd that use a few keys together, and record what they see. */
import {
  keyValueModel,
  OperationHistory,
  type SimConnection,
  type World,
} from '../../../shim/src/sim/index.ts';
import { ask, Refusal, type Reply } from './resp.ts';
import { unlessCut } from './scenario.ts';

/** Longer than raftd's `--request-timeout-ms`, so that clients see its errors. */
const TIMEOUT_MS = 1500;

/** Writes with an unknown outcome after which a key is left alone. Each doubles the checker's work. */
const MOST_UNKNOWN = 3;

/** The keys that are in use at a time. */
const LIVE_KEYS = 2;

export const pick = <Choice>(world: World, choices: readonly Choice[]): Choice =>
  choices[Math.floor(world.random() * choices.length)] as Choice;

/** A connection to one node at a time, which moves on when that fails. */
export class RaftdClient {
  readonly #world: World;
  readonly #nodes: readonly string[];
  #connection: SimConnection | undefined;

  constructor(world: World, nodes: readonly string[]) {
    this.#world = world;
    this.#nodes = nodes;
  }

  /** Resolves to whether there is a connection. */
  async connect(): Promise<boolean> {
    const node = pick(this.#world, this.#nodes);
    this.#connection ??= await unlessCut(
      this.#world.connect(node, 6379, { timeoutMs: TIMEOUT_MS }),
    );
    if (this.#connection === undefined) await this.#world.sleep(50);
    return this.#connection !== undefined;
  }

  /** Resolves to undefined if no reply comes. */
  async ask(...words: (string | number)[]): Promise<Reply | undefined> {
    const reply = this.#connection && (await unlessCut(ask(this.#connection, ...words)));
    if (reply === undefined || reply instanceof Refusal) this.close();
    return reply;
  }

  /** Repeats a command until a node executes it. */
  async insist(...words: (string | number)[]): Promise<Reply> {
    for (;;) {
      const reply = (await this.connect()) ? await this.ask(...words) : undefined;
      if (outcomeOf(reply) === 'ok') return reply ?? null;
      await this.#world.sleep(50);
    }
  }

  close(): void {
    this.#connection?.close();
    this.#connection = undefined;
  }
}

/** As the table of errors in docs/guide/raftd.md says. */
export function outcomeOf(reply: Reply | undefined): 'ok' | 'failed' | 'unknown' {
  if (!(reply instanceof Refusal)) return reply === undefined ? 'unknown' : 'ok';
  if (/^(TRYAGAIN|MISCONF) /.test(reply.message)) return 'failed';
  if (reply.message.startsWith('UNCONFIRMED ')) return 'unknown';
  throw new Error(`raftd answers ${reply.message}`);
}

/** How a client behaves: it only reads, it also writes, or it repeats its writes in a session. */
export type ClientKind = 'reader' | 'writer' | 'session';

/** The clients of one run. */
export class Clients {
  readonly history = new OperationHistory(keyValueModel);
  isStopping = false;
  readonly #world: World;
  readonly #nodes: readonly string[];
  /** For each key that has been used, the number of writes with an unknown outcome. */
  readonly #unknown: number[] = [];
  readonly #onacknowledged: () => void;
  #writes = 0;

  constructor(world: World, nodes: readonly string[], onacknowledged: () => void) {
    this.#onacknowledged = onacknowledged;
    this.#world = world;
    this.#nodes = nodes;
  }

  /** Runs one client until {@link isStopping}. */
  async run(kind: ClientKind, pauseMs: number): Promise<void> {
    const world = this.#world;
    const client = new RaftdClient(world, this.#nodes);
    const session = kind === 'session' ? Number(await client.insist('RAFT.SESSION')) : undefined;
    let sequence = 0;
    while (!this.isStopping) {
      await world.sleep(2 * pauseMs * world.random());
      if (!(await client.connect())) continue;
      const index = this.#pickKey();
      const key = `key${index}`;
      const f =
        kind === 'reader' ? 'get' : pick(world, ['get', 'put', 'append', 'append'] as const);
      if (f === 'get') {
        await this.#read(key, () => client.ask('GET', key));
        continue;
      }
      const value = `${++this.#writes} `;
      const command = [f === 'put' ? 'SET' : 'APPEND', key, value];
      const operation = this.history.invoke({ f, key, value });
      const outcome = outcomeOf(
        await (session === undefined
          ? client.ask(...command)
          : client.insist('RAFT.ONCE', session, ++sequence, ...command)),
      );
      if (outcome === 'ok') operation.ok();
      else if (outcome === 'failed') operation.fail();
      else this.#unknown[index] = (this.#unknown[index] ?? 0) + 1;
      if (outcome === 'ok') this.#onacknowledged();
      if (world.random() < 0.05) client.close();
    }
    client.close();
  }

  /** Requires an answer of this node for each key. */
  async readAll(node: string): Promise<void> {
    const client = new RaftdClient(this.#world, [node]);
    for (const index of this.#unknown.keys()) {
      await this.#read(`key${index}`, () => client.insist('GET', `key${index}`));
    }
    client.close();
  }

  async #read(key: string, get: () => Promise<Reply | undefined>): Promise<void> {
    const operation = this.history.invoke({ f: 'get', key });
    const reply = await get();
    if (outcomeOf(reply) === 'ok') operation.ok(reply === null ? null : String(reply));
    else operation.fail();
  }

  #pickKey(): number {
    const live = [...this.#unknown.keys()].filter(
      (index) => (this.#unknown[index] ?? 0) < MOST_UNKNOWN,
    );
    return live.length < LIVE_KEYS ? this.#unknown.push(0) - 1 : pick(this.#world, live);
  }
}
