/**
 * The life of the JetStream stream behind a network's bucket: it is created by the first node,
 * replicated in a cluster, replaced when its only server is lost, and deleted when it is unused.
 */
import {
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamManager,
  StorageType,
  type StreamConfig,
  type StreamInfo,
} from '@nats-io/jetstream';
import { Kvm, type KvOptions } from '@nats-io/kv';
import { errors, type Msg, type NatsConnection, type Subscription } from '@nats-io/nats-core';
import { sleep } from '../../../host/clock.ts';
import type { Host } from '../../../host/host.ts';

/**
 * The time after which a lease expires in a bucket that a node creates, in milliseconds. A lease is
 * renewed six times in that time, so a connection may be lost for 30 seconds.
 */
const EXPIRY_MS = 38_000;

/** The expiry in buckets that earlier releases created. */
const FORMER_EXPIRY_MS = 30_000;

/** Marks the buckets that nodes manage. Nodes do not reconfigure or clean up an operator's own. */
const DESCRIPTION = 'leases of a backtab network';

/** Marks a bucket that replaces a lost one, until running nodes have put their leases back. */
const RECOVERING = `${DESCRIPTION}, recovering`;

/** The time that running nodes get to put their leases back, in milliseconds: 1.5 renewal periods. */
const RECOVERY_MS = EXPIRY_MS / 4;

/** The number of replicas that survives the loss of one server. */
const REPLICAS = 3;

/** The sizes to try where an account requires `max_bytes`. A node needs about 1.5 KiB. */
const SIZES = [4096, 1024, 256, 64].map((kibibytes) => kibibytes * 1024);

/** JetStream's error codes that the client has no names for. */
const CLUSTER_UNAVAILABLE = 10008;
const MAX_BYTES_REQUIRED = 10113;
const STREAM_OFFLINE = 10118;

/** How long a working cluster must have no replica of a bucket before it is replaced, in milliseconds. */
const LOST_MS = 4000;

/** How long the server may give no answer before a request fails, in milliseconds. */
export const OUTAGE_MS = 30_000;

/** The pause before a request is repeated, in milliseconds. */
export const RETRY_MS = 250;

/** After how many times its expiry an empty bucket counts as abandoned. */
const ABANDONED_EXPIRIES = 10;

const STREAM_PREFIX = 'KV_backtab-1-';

/** The name of a network's bucket. */
export const bucketName = (network: string): string => `backtab-1-${network}`;

/** The prefix of the subjects on which the server republishes changes of a network's leases. */
export const newsOf = (network: string): string => `backtab.1.${network}.leases.`;

/** The revision of a republished change; NaN for any other message. */
export const revisionOf = (message: Msg): number => Number(message.headers?.get('Nats-Sequence'));

/** The options that a network's bucket is created with. */
export function bucketOptions(network: string, expiryMs: number): Partial<KvOptions> {
  const republish = { src: `$KV.${bucketName(network)}.>`, dest: `${newsOf(network)}>` };
  return { ttl: expiryMs, history: 1, republish, description: DESCRIPTION };
}

/** The stream of one network's bucket, as one node sees it. */
export class BucketStream {
  readonly #host: Host;
  readonly #connection: NatsConnection;
  readonly #manager: JetStreamManager;
  readonly #network: string;
  readonly #name: string;
  #repair: Promise<void> | undefined;
  #cleanup: Promise<unknown> | undefined;
  /** The creation time of the bucket that the last maintenance found recovering. */
  #recovering: string | undefined;

  constructor(host: Host, connection: NatsConnection, manager: JetStreamManager, network: string) {
    this.#host = host;
    this.#connection = connection;
    this.#manager = manager;
    this.#network = network;
    this.#name = STREAM_PREFIX + network;
  }

  info(): Promise<StreamInfo> {
    return this.#manager.streams.info(this.#name);
  }

  /**
   * Makes the bucket ready for a node that joins.
   *
   * @param hasExisted - the node has seen an earlier bucket, so other nodes may be running
   */
  async open(hasExisted = false): Promise<Pick<StreamInfo, 'config' | 'created'>> {
    let deadline = this.#host.now() + OUTAGE_MS;
    let isReplacement: boolean | undefined = hasExisted || undefined;
    let hasDeleted = false;
    for (;;) {
      try {
        const found = await this.#find();
        isReplacement ??= false;
        const { config, created } = found ?? (await this.#add(isReplacement));
        if (config.description !== RECOVERING) {
          return { created, config: await this.#upgrade(config) };
        }
        // A node that joined now could take the address or name of one that is running.
        await sleep(this.#host, RECOVERY_MS);
        return { created, config: await this.#upgrade(config, { description: DESCRIPTION }) };
      } catch (error) {
        if (!isTransient(error) || this.#host.now() >= deadline) throw error;
        // A bucket that gives no answer and is then missing may have been deleted by a running node.
        isReplacement ??= this.#isClustered;
        if ((await this.#deleteIfLost()) && !hasDeleted) {
          hasDeleted = isReplacement = true;
          // The replacement needs an election of its own.
          deadline = this.#host.now() + OUTAGE_MS;
        }
        await sleep(this.#host, RETRY_MS);
      }
    }
  }

  /** Brings back a bucket that was deleted, damaged, or lost with its server. Never fails. */
  repair(): Promise<void> {
    this.#repair ??= (async () => {
      await (this.#isClustered ? this.#deleteIfLost() : this.#deleteIfUnreadable());
      if ((await this.#find()) === undefined) await this.#add(true);
    })()
      // The next request that fails tries again.
      .catch(() => undefined)
      .finally(() => (this.#repair = undefined));
    return this.#repair;
  }

  /** Ends a recovery, and adds replicas that could not be placed before. Never fails. */
  async maintain(): Promise<void> {
    const info = await this.info().catch(() => undefined);
    if (info === undefined) return;
    const isRecovering = info.config.description === RECOVERING;
    const isRecovered = isRecovering && this.#recovering === info.created;
    this.#recovering = isRecovering ? info.created : undefined;
    await this.#upgrade(info.config, isRecovered ? { description: DESCRIPTION } : {});
  }

  /**
   * Deletes the bucket unless it has changed since a node saw it without leases. Never fails.
   *
   * @param revision - the bucket's newest revision at that time
   */
  async deleteIfUnchanged(revision: number): Promise<void> {
    let news: Subscription | undefined;
    try {
      await this.#cleanup;
      let newest = revision;
      news = this.#connection.subscribe(`${newsOf(this.#network)}>`, {
        callback: (error, message) => {
          if (error === null && revisionOf(message) > newest) newest = revisionOf(message);
        },
      });
      const { config, state } = await this.info();
      // In a bucket that is recovering, running nodes may have no leases yet.
      if (state.last_seq !== revision || config.description === RECOVERING) return;
      if (!isManaged(config)) return;
      await this.#manager.streams.delete(this.#name);
      // JetStream has no conditional deletion. A node that has just joined must keep its address.
      if (newest > revision) await this.#add(true);
    } catch {
      // It is deleted later, as an abandoned one.
    } finally {
      news?.unsubscribe();
    }
  }

  get #isClustered(): boolean {
    return this.#connection.info?.cluster !== undefined;
  }

  async #find(): Promise<StreamInfo | undefined> {
    try {
      return await this.info();
    } catch (error) {
      if (hasCode(error, JetStreamApiCodes.StreamNotFound)) return undefined;
      throw error;
    }
  }

  /** Creates the missing bucket, and makes room for it if necessary. */
  async #add(isReplacement: boolean): Promise<StreamInfo> {
    try {
      await this.#create(isReplacement);
      this.#cleanup = this.#deleteAbandoned(ABANDONED_EXPIRIES);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      // Unused buckets may fill the account's quota. Or another node has just created this bucket
      // with other options, and the second attempt finds it.
      await this.#deleteAbandoned(1);
      await this.#create(isReplacement);
    }
    return this.info();
  }

  /** Creates the bucket with the most replicas that the cluster and the account allow. */
  async #create(isReplacement: boolean): Promise<void> {
    const options = {
      ...bucketOptions(this.#network, EXPIRY_MS),
      ...(isReplacement && { description: RECOVERING }),
    };
    if (this.#isClustered) {
      try {
        await this.#createWithinQuota({ ...options, replicas: REPLICAS });
        return;
      } catch (error) {
        if (!isRefusal(error)) throw error;
      }
    }
    await this.#createWithinQuota(options);
  }

  /** Sets `max_bytes` only where it is required, because the server reserves that much. */
  async #createWithinQuota(options: Partial<KvOptions>): Promise<void> {
    const create = (size: Partial<KvOptions>): Promise<unknown> =>
      new Kvm(this.#connection).create(bucketName(this.#network), { ...options, ...size });
    try {
      await create({});
      return;
    } catch (error) {
      if (!hasCode(error, MAX_BYTES_REQUIRED)) throw error;
    }
    for (const size of SIZES) {
      try {
        await create({ max_bytes: size });
        return;
      } catch (error) {
        if (!isRefusal(error) || size === SIZES.at(-1)) throw error;
      }
    }
  }

  /** Gives a managed bucket today's expiry and replicas, as far as the server allows it. */
  async #upgrade(config: StreamConfig, changes: Partial<StreamConfig> = {}): Promise<StreamConfig> {
    let current = config;
    const update = async (change: Partial<StreamConfig>): Promise<void> => {
      try {
        ({ config: current } = await this.#manager.streams.update(this.#name, change));
      } catch {
        // The bucket works as it is.
      }
    };
    if (config.max_age === FORMER_EXPIRY_MS * 1e6) await update({ max_age: EXPIRY_MS * 1e6 });
    if (Object.keys(changes).length > 0) await update(changes);
    if (this.#isClustered && isManaged(current) && current.num_replicas < REPLICAS) {
      await update({ num_replicas: REPLICAS, description: current.description ?? DESCRIPTION });
    }
    return current;
  }

  /**
   * Deletes a bucket whose oldest entry the server cannot read. NATS 2.9.10 can remove the files of a
   * bucket that is created while its predecessor is being deleted, and then acknowledges entries without
   * storing them.
   */
  async #deleteIfUnreadable(): Promise<void> {
    const found = await this.#find();
    if (found === undefined || found.state.messages === 0 || !isManaged(found.config)) return;
    const { streams } = this.#manager;
    const seq = found.state.first_seq;
    if ((await streams.getMessage(this.#name, { seq })) !== null) return;
    // The entry may have been renewed meanwhile, or the bucket replaced.
    const { state, created } = await this.info();
    if (state.first_seq === seq && created === found.created) await streams.delete(this.#name);
  }

  /** Deletes the bucket if the cluster works and none of its servers has a replica of it. */
  async #deleteIfLost(): Promise<boolean> {
    if (!this.#isClustered) return false;
    try {
      // The server may only be restarting.
      if (await this.#answers()) return false;
      // Only the leader of a working cluster answers this.
      await this.#manager.getAccountInfo();
      if (await this.#answers()) return false;
      // The answer would come from the lost server, so the probes have to show the effect.
      void this.#request('STREAM.DELETE');
      await this.#answers();
      return true;
    } catch {
      return false;
    }
  }

  /**
   * Whether any server answers for the bucket, or says that there is none. Silence is counted in round
   * trips to the node's own server, so a slow link or a busy program does not look like a loss.
   *
   * @throws Error when the connection is lost meanwhile
   */
  async #answers(): Promise<boolean> {
    // Without Promise.withResolvers: `backtab join` runs this in Node.js 20.
    let resolveAnswered: (value: boolean) => void;
    const answered = new Promise<boolean>((resolve) => (resolveAnswered = resolve));
    const take = (answer: string | undefined): void => {
      if (answer?.includes(`"err_code":${STREAM_OFFLINE}`) === false) resolveAnswered(true);
    };
    for (let round = 0; round < LOST_MS / RETRY_MS; round++) {
      // Replicas answer direct reads during an election too, but an operator's bucket may allow none.
      void this.#request('DIRECT.GET', '{"seq":1}').then(take);
      void this.#request('STREAM.INFO').then(take);
      const silence = sleep(this.#host, RETRY_MS).then(() => this.#connection.flush());
      if (await Promise.race([answered, silence.then(() => false)])) return true;
    }
    return false;
  }

  /** The text of the answer to a request about the stream; undefined if there is none. */
  #request(operation: string, body = ''): Promise<string | undefined> {
    const subject = `$JS.API.${operation}.${this.#name}`;
    return this.#connection.request(subject, body, { timeout: OUTAGE_MS }).then(
      (answer) => answer.string(),
      () => undefined,
    );
  }

  /** Deletes the buckets of the account's other networks whose last nodes died without leaving. */
  async #deleteAbandoned(expiries: number): Promise<void> {
    const isAbandoned = ({ config, state, created }: StreamInfo): boolean => {
      if (!config.name.startsWith(STREAM_PREFIX) || config.name === this.#name) return false;
      const lastUse = Math.max(Date.parse(created), Date.parse(state.last_ts));
      const isIdle = this.#host.systemTime() - lastUse > (expiries * config.max_age) / 1e6;
      return isManaged(config) && state.messages === 0 && isIdle;
    };
    try {
      const { streams } = this.#manager;
      const abandoned: string[] = [];
      for await (const info of streams.list()) {
        if (isAbandoned(info)) abandoned.push(info.config.name);
      }
      for (const name of abandoned) {
        if (isAbandoned(await streams.info(name))) await streams.delete(name);
      }
    } catch {
      // This user may be limited to its own bucket.
    }
  }
}

/** Whether a node created the bucket. Earlier releases gave it no description and no other options. */
function isManaged(config: StreamConfig): boolean {
  if (config.description !== undefined) return config.description.startsWith(DESCRIPTION);
  return (
    [EXPIRY_MS, FORMER_EXPIRY_MS].includes(config.max_age / 1e6) &&
    config.num_replicas === 1 &&
    config.max_bytes === -1 &&
    config.storage === StorageType.File &&
    config.placement === undefined
  );
}

function hasCode(error: unknown, ...codes: readonly number[]): boolean {
  return error instanceof JetStreamApiError && codes.includes(error.code);
}

/** Whether an error can be the effect of a lost server, an election or a concurrent deletion. */
function isTransient(error: unknown): boolean {
  return (
    error instanceof errors.TimeoutError ||
    hasCode(error, CLUSTER_UNAVAILABLE, STREAM_OFFLINE, JetStreamApiCodes.StreamNotFound)
  );
}

/** Whether the server has refused a request and would refuse it again. */
function isRefusal(error: unknown): boolean {
  return error instanceof JetStreamApiError && !isTransient(error);
}
