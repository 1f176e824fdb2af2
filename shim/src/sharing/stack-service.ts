/** A shared stack, in the tab that runs it. */
import { PAGE_LEFT } from '../common/page-left.ts';
import type { Server } from '../server/server.ts';
import { SHARING } from '../server/takeover.ts';
import type { NodePlan } from '../stack/cluster.ts';
import type { RunOptions } from '../stack/local-driver.ts';
import { nodeAt } from '../stack/order.ts';
import type { Plan } from '../stack/plan.ts';
import type { Stack } from '../stack/stack.ts';
import type { NodeExit, NodeState } from '../stack/supervisor.ts';
import { codeOf } from '../thrown.ts';
import {
  addressOf,
  contractOf,
  digestOf,
  disksOf,
  filesInMemory,
  loginOf,
  temporaryRoot,
} from './identity.ts';
import { coded } from './messages.ts';
import { HostedServer, type ServerView } from './remote-server.ts';
import type { Methods, Run, RunContext, Service, StandBy } from './service.ts';
import { stackLock } from './turn.ts';

/** What all tabs know of a node. */
export interface NodeView {
  readonly state: NodeState;
  readonly exit?: NodeExit | undefined;
  readonly server?: ServerView | undefined;
}

/** The nodes that have left the state `waiting`, by name. */
export type StackView = ReadonlyMap<string, NodeView>;

/** How `backtab/stack` runs a plan. */
export interface StackRunner {
  /** Resolves when the stack is ready. */
  start(plan: Plan, options: RunOptions): Promise<Stack>;
  standBy(node: NodePlan): StandBy;
}

/** Describes a stack for its handle. */
export function stackService(plan: Plan, runner: StackRunner): Service<StackView> {
  const { network } = plan;
  const taken = plan.nodes.map(({ description }) => description.ip);
  const nodes = plan.nodes.map((node) => {
    const { ip = addressOf(node.name, taken) } = node.description;
    taken.push(ip);
    return { ...node, description: { ...node.description, ip } };
  });
  const placed = (diskOf: RunContext<StackView>['temporaryDisk']): NodePlan[] =>
    nodes.map(({ description, ...node }) => ({
      ...node,
      description: { ...description, ...temporaryRoot(node.name, description, diskOf) },
    }));
  const terms = nodes.map(({ name, description, server }): [string, unknown] => [
    `nodes.${name}`,
    [description.ip, disksOf(description), server?.package, loginOf(server?.options ?? {})],
  ]);
  return {
    title: `the shared stack of the network "${network}"`,
    network,
    lock: stackLock(network),
    contract: contractOf(Object.fromEntries(terms)),
    settings: digestOf(plan),
    addresses: (view) =>
      nodes.flatMap(({ name, description: { ip } }) =>
        view?.get(name)?.state === 'exited' ? [] : { name, ip },
      ),
    run: (context) => run({ ...plan, nodes: placed(context.temporaryDisk) }, runner, context),
    standBy() {
      const all = placed(String).flatMap((node) =>
        node.restart === 'no' ? [] : runner.standBy(node),
      );
      return {
        copyFiles(released) {
          const uses = all.map((each) => each.copyFiles(released));
          return () => Promise.all(uses.map((use) => use()));
        },
        keepWorker() {
          const ends = all.map((each) => each.keepWorker());
          return (isNeeded) => ends.forEach((end) => end(isNeeded));
        },
      };
    },
  };
}

async function run(
  plan: Plan,
  runner: StackRunner,
  { signal, hasNote, note, show, print }: RunContext<StackView>,
): Promise<Run<StackView>> {
  const states = new Map<string, NodeView>();
  const servers = new Map<string, Server>();
  const hosted = new Map<string, HostedServer>();
  const view = (): StackView =>
    new Map(
      Array.from(states, ([name, node]) => [name, { ...node, server: hosted.get(name)?.view }]),
    );
  const methods: Record<string, Methods[string]> = {};
  const isDone = (name = ''): boolean => hasNote(`done:${name}`);
  const nodes = plan.nodes.map((node) => ({
    ...node,
    needs: node.needs.filter((name) => !isDone(name)),
    waitFor: node.waitFor.filter(({ host }) => !isDone(nodeAt(plan.nodes, host)?.name)),
  }));
  const launched = new Set<string>();
  const stack = await runner.start(
    { ...plan, nodes },
    {
      killed: signal,
      log: (text, name) => print(name, text),
      resume({ name, description, files, server }) {
        const isFirst = !launched.has(name);
        launched.add(name);
        const isTakeover = isFirst && hasNote(`started:${name}`);
        if (isFirst && isDone(name)) return undefined;
        return {
          isTakeover,
          files: isTakeover && !server ? filesInMemory(description, files) : files,
        };
      },
      onserver(name, running) {
        // cast: the stack is refused below unless `defineServer` has made it.
        const server = running as Server;
        servers.set(name, server);
        if (!(SHARING in server)) return;
        const host = new HostedServer(name, server, () => show(view()));
        hosted.set(name, host);
        Object.assign(methods, host.methods);
      },
      onchange(name, state, exit) {
        if (codeOf(exit) === PAGE_LEFT) return;
        if (state === 'running') note(`started:${name}`);
        // Other nodes may need the variables of a server with a port.
        if (state === 'exited' && exit?.status === 0 && !servers.get(name)?.port)
          note(`done:${name}`);
        states.set(name, { state, exit });
        show(view());
      },
    },
  );
  const [foreign] = [...servers].find(([, server]) => !(SHARING in server)) ?? [];
  if (foreign !== undefined) {
    await stack.stop();
    throw coded('ENOTSUP', `the package of the node "${foreign}" cannot be shared; update it`);
  }
  methods['kill'] = (name: string) => stack.kill(name);
  methods['start'] = (name: string) => stack.start(name);
  const exited = stack.exited.then((status) => ({ status, reason: 'exit' as const, outputs: {} }));
  return { view, methods, exited, stop: () => stack.stop() };
}
