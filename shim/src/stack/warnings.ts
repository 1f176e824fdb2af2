/** Finds what a cluster file may say, but hardly means. Most of it makes a start wait for ever. */
import { namedDisksOf } from '../common/description.ts';
import type { JsonPath } from '../json.ts';
import type { Cluster, ClusterNode } from './cluster.ts';
import type { JsonFile } from './document.ts';
import type { Endpoint } from './forms.ts';
import { dependenciesOf, nodeAt } from './order.ts';
import type { FoundPackage } from './packages.ts';
import { suggestion } from '../spelling.ts';

/** Returns messages that start with the file's name, a line and a column. */
export function warningsOf(
  file: JsonFile,
  { nodes, open }: Cluster,
  packages: ReadonlyMap<string, FoundPackage>,
): string[] {
  const warnings = file.repeatedKeys();
  const warn = (path: JsonPath, problem: string | undefined): void => {
    if (problem !== undefined) warnings.push(file.error(path, problem).message);
  };
  if (open) warn(['open'], endpointProblem(open, nodes));
  for (const [index, node] of nodes.entries()) {
    const { waitFor, after } = node;
    if (node.ifChanged) warn(['nodes', index, 'ifChanged'], lossProblem(node, nodes));
    for (const each of waitFor) warn(['nodes', index, 'waitFor'], endpointProblem(each, nodes));
    for (const [entry, name] of after.entries()) {
      const { server } = nodeAt(nodes, name) ?? {};
      if (server === undefined) continue;
      // The packages that can be jobs have the function `run`.
      const mayBeJob = 'run' in (packages.get(server.package)?.module ?? {});
      if (mayBeJob && server.options['port'] === undefined) continue;
      warn(
        ['nodes', index, 'after', entry],
        `this waits until the server "${name}" has exited; to wait until it is ready, use the key "waitFor"`,
      );
    }
  }
  return warnings;
}

/** A job that is skipped does not fill a server again that has started empty. */
function lossProblem(job: ClusterNode, nodes: readonly ClusterNode[]): string | undefined {
  const forgetful = dependenciesOf(job, nodes).find(
    ({ name, description }) => !job.after.includes(name) && namedDisksOf(description).length === 0,
  );
  return (
    forgetful &&
    `"${forgetful.name}" has no disk, so what the job stores there is missing whenever the job is skipped; if it stores anything, give "${forgetful.name}" the key "disk"`
  );
}

function endpointProblem(
  { host, port }: Endpoint,
  nodes: readonly ClusterNode[],
): string | undefined {
  const target = nodeAt(nodes, host);
  if (target === undefined) {
    const names = nodes.map(({ name }) => name);
    const hint = suggestion(host, names);
    // Files of programs alone often wait for a node that something else starts. Addresses may be anyone's.
    if (/[.:]/.test(host) || (hint === '' && !nodes.some(({ server }) => server))) return undefined;
    return `no node of this file is named "${host}", so this waits until one joins the network${hint}`;
  }
  const actual = target.server && (target.server.options['port'] ?? target.publish[0]?.port);
  if (typeof actual !== 'number' || actual === port) return undefined;
  return `this waits for port ${port}, but the port of "${target.name}" in the network is ${actual}`;
}
