/** `backtab with`: runs a command of this machine while server packages run on threads of the tool. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { isatty } from 'node:tty';
import {
  clientVariables,
  exitNow,
  readSettings,
  readTemplates,
  type Templates,
} from '../../../shim/src/tool.ts';
import { givenServers, givingServers } from '../../../builder/build-runner/given-servers.ts';
import { Gateways } from '../browser/client/gateways.ts';
import { LinePrefixer } from '../common/output/line-prefixer.ts';
import {
  errorCode,
  fileProblem,
  messageOf,
  ToolError,
  toolStatus,
} from '../../../builder/errors.ts';
import { onEndingSignal } from '../common/process/relaunch.ts';
import { settleRuntime } from '../browser/runtime.ts';
import {
  loadServer,
  parseServers,
  type RunningServer,
  type ServerRequest,
} from '../common/server-packages.ts';
import { restoreTerminalAtExit } from '../common/process/terminal-settings.ts';
import { report } from '../common/output/report.ts';

/** The options of `with`. */
export interface WithOptions {
  readonly log?: boolean;
}

/** By name, in the order of the command line. */
type Servers = Map<string, RunningServer>;

/** The option `variables` is the tool's, and not the package's. */
type Request = ServerRequest & { readonly variables: Templates | undefined };

/** How many lines of its output are shown when a server ends early. */
const LAST_LINES = 20;

/**
 * Runs `SERVER… -- COMMAND…`, and resolves to the exit status.
 *
 * @throws ToolError if the command line is wrong or a server does not start
 */
export async function runWith(words: readonly string[], options: WithOptions): Promise<number> {
  const separator = words.indexOf('--');
  const [program = '', ...args] = words.slice(separator + 1);
  if (separator < 1 || program === '') {
    throw new ToolError('expected servers, "--" and a command, as in "backtab with redis -- make"');
  }
  await settleRuntime({ runtime: 'node' });
  const requests = parseServers(words.slice(0, separator)).map(splitVariables);
  let child: ChildProcess | undefined;
  forwardSignals(() => child);

  const servers: Servers = new Map();
  const gateways = new Gateways([]);
  let status: number = toolStatus.failure;
  try {
    await startAll(requests, options, servers);
    const unwatch = watch(servers);
    restoreTerminalAtExit();
    const variables = variablesOf(servers, requests);
    const forNodes = await admitNodes(servers, Object.keys(variables), gateways);
    const env = { ...process.env, ...variables, ...forNodes };
    child = spawn(program, args, { stdio: 'inherit', env });
    status = await statusOf(child, program);
    child = undefined;
    unwatch();
  } finally {
    gateways.close();
    if (!(await stopAll(servers))) status ||= toolStatus.failure;
  }
  return status;
}

function splitVariables({ name, options: { variables, ...options } }: ServerRequest): Request {
  try {
    return { name, options, variables: readTemplates(variables, [name]) };
  } catch (error) {
    throw new ToolError(messageOf(error));
  }
}

function variablesOf(servers: Servers, requests: readonly Request[]): NodeJS.ProcessEnv {
  const targets = [...servers].map(([name, { url, env }], index) => ({
    name,
    url,
    env,
    variables: requests[index]?.variables,
  }));
  const directory = (): string => {
    const path = mkdtempSync(resolve(tmpdir(), 'backtab-with-'));
    process.once('exit', () => rmSync(path, { recursive: true, force: true }));
    return path;
  };
  const settings = readSettings(process.env, process.cwd());
  return clientVariables(targets, settings, { directory, warn: report });
}

/** Lets the programs that the command runs with backtab reach the servers, and those of an outer `with`. */
async function admitNodes(
  servers: Servers,
  names: readonly string[],
  gateways: Gateways,
): Promise<NodeJS.ProcessEnv> {
  const outer = givenServers(process.env);
  // A user's own module may return any URL, and a host without a port would allow all of them.
  const own = [...servers.values()]
    .map(({ url }) => URL.parse(url)?.host ?? '')
    .filter((host) => /^(localhost|(\d+\.){3}\d+|\[.+\]):[1-9]\d*$/.test(host));
  const connect = [...(outer?.connect ?? []), ...own];
  const variables = [...(outer?.variables ?? []), ...names];
  return givingServers({ connect, variables, gateway: await gateways.urlFor(connect) });
}

/** Signals go to the command while it runs, and end the tool with its servers before and after that. */
function forwardSignals(command: () => ChildProcess | undefined): void {
  const hasTerminal = [0, 1, 2].some(isatty);
  const forward = (signal: NodeJS.Signals): void => {
    const child = command();
    if (child === undefined) exitNow(128 + constants.signals[signal]);
    // A terminal sends these two to the command as well, and a second one would cut its cleanup short.
    if (!hasTerminal || (signal !== 'SIGINT' && signal !== 'SIGQUIT')) child.kill(signal);
  };
  onEndingSignal(forward);
  process.on('SIGQUIT', forward);
}

/** Adds the servers that start to `servers`, also if another one fails. */
async function startAll(
  requests: readonly ServerRequest[],
  { log = false }: WithOptions,
  servers: Servers,
): Promise<void> {
  const loaded = await Promise.all(
    requests.map(async (request) => ({ ...request, start: await loadServer(request.name) })),
  );
  const results = await Promise.allSettled(
    loaded.map(async ({ name, options, start }) => {
      try {
        const server = await start({ ...options, ...(log && { log: logAs(name) }) });
        if (server === undefined) throw new Error('its function "start" returned no server');
        return [name, server] as const;
      } catch (error) {
        throw new ToolError(`${name}: ${messageOf(error)}`);
      }
    }),
  );
  for (const result of results) if (result.status === 'fulfilled') servers.set(...result.value);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

function logAs(name: string): (text: string) => void {
  const { readable, writable } = new LinePrefixer(`${name} | `);
  const writer = writable.getWriter();
  void readable.pipeTo(new WritableStream({ write: (lines) => void process.stderr.write(lines) }));
  return (text) => void writer.write(Buffer.from(text));
}

/** Reports each server that ends, since the command sees only refused connections. Returns what ends this. */
function watch(servers: Servers): () => void {
  let isWatching = true;
  for (const [name, server] of servers) {
    void server.exited.then(({ status, message = `it exited with status ${status}` }) => {
      if (!isWatching) return;
      const lines = server.logs().trimEnd().split('\n').slice(-LAST_LINES);
      report(`${name} has ended before the command: ${message}\n${lines.join('\n')}`);
    });
  }
  return () => void (isWatching = false);
}

/** The status that a shell would report. */
async function statusOf(child: ChildProcess, program: string): Promise<number> {
  try {
    // cast: the arguments of the event.
    const [status, signal] = (await once(child, 'exit')) as [number, null] | [null, NodeJS.Signals];
    return status ?? 128 + constants.signals[signal];
  } catch (error) {
    const isMissing = errorCode(error) === 'ENOENT';
    report(`cannot run ${program}: ${isMissing ? 'there is no such command' : fileProblem(error)}`);
    return isMissing ? toolStatus.notFound : toolStatus.notExecutable;
  }
}

/** Resolves to whether all have shut down cleanly. */
async function stopAll(servers: Servers): Promise<boolean> {
  const results = await Promise.allSettled([...servers.values()].map((server) => server.stop()));
  const failures = results.filter((result) => result.status === 'rejected');
  for (const { reason } of failures) report(messageOf(reason));
  return failures.length === 0;
}
