/**
 * What the browser's own channels do between two workers: the yardstick for TCP over them. One worker
 * answers, the other measures.
 */

/** What a worker is to do. With a port it uses that, else the BroadcastChannel of that name. */
export interface BareRequest {
  readonly role: 'answer' | 'measure';
  readonly channel: string;
  readonly port?: MessagePort;
}

/** What was measured. */
export interface BareFigures {
  /** Microseconds for one byte there and back. */
  readonly roundTrip: number;
  /** Megabytes per second in messages of the best size. */
  readonly bulk: number;
  /** Megabytes per second in messages of 100 bytes. */
  readonly small: number;
  /**
   * Microseconds to ask for an answer on a new BroadcastChannel and get it: what a connection over a
   * channel of its own takes at least.
   */
  readonly newChannel: number;
}

const milliseconds = 500;
const sizes = [16, 64, 256].map((kibibytes) => kibibytes * 1024);

/** Bytes that may be under way: browsers queue without limit, and slow down when they do. */
const window = 1 << 20;

/** The answering worker tells of each so many bytes that have arrived. */
const acknowledged = window / 4;

/** Messages of these sizes mean something; all others are data. */
const PING = 1;
const ACKNOWLEDGEMENT = 2;

interface Channel {
  post(message: ArrayBuffer): void;
  /** Replaces whoever is called with each message. */
  listen(receive: (message: ArrayBuffer) => void): void;
}

function open({ channel, port }: BareRequest): Channel {
  const target = port ?? new BroadcastChannel(channel);
  return {
    post(message) {
      if (port === undefined) target.postMessage(message);
      else port.postMessage(message, [message]);
    },
    listen(receive) {
      target.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => receive(data);
    },
  };
}

/** Answers each question, which is the name of a new channel, on that channel. */
function answerOnNewChannels(): void {
  new BroadcastChannel('questions').onmessage = ({ data }: MessageEvent<string>) => {
    const channel = new BroadcastChannel(data);
    channel.postMessage('answer');
    channel.close();
  };
}

async function newChannel(): Promise<number> {
  const questions = new BroadcastChannel('questions');
  const start = performance.now();
  let count = 0;
  while (performance.now() - start < milliseconds) {
    const channel = new BroadcastChannel(`answer-${start}-${count}`);
    await new Promise((resolve) => {
      channel.onmessage = resolve;
      questions.postMessage(channel.name);
    });
    channel.close();
    count++;
  }
  questions.close();
  return ((performance.now() - start) * 1000) / count;
}

function answer(channel: Channel): void {
  let received = 0;
  channel.listen((message) => {
    if (message.byteLength === PING) {
      channel.post(new ArrayBuffer(PING));
      return;
    }
    received += message.byteLength;
    if (received < acknowledged) return;
    received -= acknowledged;
    channel.post(new ArrayBuffer(ACKNOWLEDGEMENT));
  });
}

async function roundTrip(channel: Channel): Promise<number> {
  const start = performance.now();
  let count = 0;
  while (performance.now() - start < milliseconds) {
    await new Promise((resolve) => {
      channel.listen(resolve);
      channel.post(new ArrayBuffer(PING));
    });
    count++;
  }
  return ((performance.now() - start) * 1000) / count;
}

async function throughput(channel: Channel, size: number): Promise<number> {
  let sent = 0;
  let arrived = 0;
  let wake = (): void => undefined;
  channel.listen(() => {
    arrived += acknowledged;
    wake();
  });
  const start = performance.now();
  while (performance.now() - start < milliseconds) {
    if (sent - arrived + size > window) {
      await new Promise<void>((resolve) => (wake = resolve));
    }
    channel.post(new ArrayBuffer(size));
    sent += size;
  }
  while (sent - arrived >= acknowledged) await new Promise<void>((resolve) => (wake = resolve));
  return arrived / 1000 / (performance.now() - start);
}

self.onmessage = async ({ data: request }: MessageEvent<BareRequest>) => {
  const channel = open(request);
  if (request.role === 'answer') {
    answer(channel);
    if (request.port === undefined) answerOnNewChannels();
    postMessage('ready');
    return;
  }
  // The same warm-up as in traffic.cc.
  await roundTrip(channel);
  await roundTrip(channel);
  const figures: BareFigures = {
    roundTrip: await roundTrip(channel),
    bulk: Math.max(...(await inTurn(sizes, (size) => throughput(channel, size)))),
    small: await throughput(channel, 100),
    newChannel: request.port === undefined ? await newChannel() : NaN,
  };
  postMessage(figures);
};

async function inTurn<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) results.push(await work(item));
  return results;
}
