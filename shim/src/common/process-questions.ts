/** How any page of the origin asks a node for its processes. */
import { within } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { integer, JsonValue, list, object, string } from '../json.ts';
import { resourceName } from '../net/directory/directory.ts';
import type { ProcessInfo } from '../wasi/process-info.ts';

/** How long a node may take to answer, in milliseconds; a frozen one does not. */
const PATIENCE_MS = 2000;

const QUESTION = 'processes?';

/** Reads a list of a node's processes. */
export const processList = list(
  object({ pid: integer, parent: integer, state: string, cpuMs: integer, command: string }),
);

function channelOf(host: Host, network: string, node: string): BroadcastChannel {
  return host.openChannel(resourceName('processes', network, node));
}

/** Lets a node answer whoever asks, until the signal is aborted. */
export function answerProcessQuestions(
  host: Host,
  network: string,
  node: string,
  listProcesses: () => Promise<readonly ProcessInfo[]>,
  signal: AbortSignal,
): void {
  const channel = channelOf(host, network, node);
  channel.onmessage = ({ data }) => {
    if (data !== QUESTION) return;
    void listProcesses().then((answer) => signal.aborted || channel.postMessage(answer));
  };
  signal.addEventListener('abort', () => channel.close());
}

/** @returns undefined if the node does not answer in time */
export async function askForProcesses(
  host: Host,
  network: string,
  node: string,
): Promise<readonly ProcessInfo[] | undefined> {
  const channel = channelOf(host, network, node);
  const { promise, resolve } = Promise.withResolvers<unknown>();
  channel.onmessage = ({ data }) => {
    if (data !== QUESTION) resolve(data);
  };
  channel.postMessage(QUESTION);
  const answer = await within(host, PATIENCE_MS, promise);
  channel.close();
  return answer === undefined ? undefined : processList(new JsonValue(answer));
}
