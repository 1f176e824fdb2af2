/** Shares a stack that `up` starts. */
import type { ExitStatus, Network } from '../index.ts';
import type { RemoteServer } from '../server/takeover.ts';
import type { NodePlan } from '../stack/cluster.ts';
import type { RunningServer } from '../stack/packages.ts';
import type { Plan } from '../stack/plan.ts';
import type { Stack } from '../stack/stack.ts';
import type { UpOptions } from '../stack/up.ts';
import { codeOf } from '../thrown.ts';
import { Handle } from './handle.ts';
import { remoteServer, type ServerView } from './remote-server.ts';
import type { Runtime } from './service.ts';
import { stackService, type NodeView, type StackRunner, type StackView } from './stack-service.ts';

/** What `backtab/stack` supplies. */
export interface StackSource extends StackRunner {
  readonly sockets: Network;
  /** Lets a node's package add its own methods. */
  attach(node: NodePlan, server: RemoteServer): Promise<RunningServer>;
}

/** Resolves when this tab or another has the stack ready. */
export async function shareStack(
  runtime: Runtime,
  plan: Plan,
  { log, onchange, signal }: UpOptions,
  source: StackSource,
): Promise<Stack> {
  const { sockets } = source;
  const nodes = plan.nodes.map(({ name }) => name);
  const states = new Map<string, NodeView['state']>();
  const servers = new Map<string, RunningServer>();
  /** What resolves `exited` of each server that has not ended. */
  const ends = new Map<string, (exit: ExitStatus) => void>();

  const attach = async (node: NodePlan, first: ServerView): Promise<void> => {
    const { name } = node;
    const exited = new Promise<ExitStatus>((resolve) => ends.set(name, resolve));
    const stop = (): Promise<void> =>
      handle.call(`${name}.stop`).catch((error: unknown) => {
        if (codeOf(error) !== 'ERR_SERVER_ENDED') throw error;
      });
    const viewIn = (view?: StackView): ServerView | undefined => {
      const { state, server } = view?.get(name) ?? {};
      return state === 'running' || state === 'exited' ? server : undefined;
    };
    servers.set(
      name,
      await source.attach(node, remoteServer(first, { handle, sockets, viewIn, exited, stop })),
    );
  };
  const apply = async (view: StackView): Promise<void> => {
    for (const node of plan.nodes) {
      const { name } = node;
      const { state = 'waiting', exit, server } = view.get(name) ?? {};
      if (server && !(state === 'exited' ? servers : ends).has(name)) await attach(node, server);
      if (state === 'exited') {
        const { status = 0, reason = 'exit', message } = exit ?? {};
        ends.get(name)?.({ status, reason, outputs: {}, ...(message && { message }) });
        ends.delete(name);
      }
      if (state === (states.get(name) ?? 'waiting')) continue;
      states.set(name, state);
      queueMicrotask(() => onchange?.(name, state, exit));
    }
  };
  let applied = Promise.resolve();
  const show = (view: StackView): void => {
    applied = applied.then(() => apply(view)).catch((error: unknown) => handle.onfailure(error));
  };
  const handle: Handle<StackView> = new Handle(runtime, stackService(plan, source), {
    view: show,
    output: (name, text) => queueMicrotask(() => log?.(String(text), name)),
    suspend: () => void sockets.leave().catch(() => undefined),
  });
  await handle.start(signal);
  await applied;
  const exited = handle.exited.then(async (exit) => {
    show(new Map(nodes.map((name) => [name, { state: 'exited', exit }])));
    await applied;
    return exit.status;
  });
  const known = (name: string): string => {
    if (nodes.includes(name)) return name;
    throw new TypeError(`the stack has no node "${name}" (known: ${nodes.join(', ')})`);
  };
  const stop = (): Promise<void> => handle.release().finally(() => exited);
  // cast: Safari has no symbol `asyncDispose`.
  return {
    ...{ network: plan.network, nodes, exited, stop },
    server(name) {
      const server = servers.get(known(name));
      if (server === undefined) throw new TypeError(`the node "${name}" is not a server package`);
      return server;
    },
    state: (name) => states.get(known(name)) ?? 'waiting',
    logs: (name) => handle.logs(known(name)),
    kill: (name) => handle.tell('kill', known(name)),
    start: (name) => handle.tell('start', known(name)),
    ...('asyncDispose' in Symbol && { [Symbol.asyncDispose]: stop }),
  } as Stack;
}
