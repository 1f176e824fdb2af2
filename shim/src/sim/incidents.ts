/** The parts of reports about what no seed has chosen: scripted faults, and restarts. */
import type { RunResult, ScriptedFault } from './result.ts';
import type { SearchResult } from './search.ts';

/** The sections of a failure's report. */
export function incidentSections({
  scriptedFaults = [],
  restarts = [],
  failure,
}: RunResult): string[] {
  return [
    ...section('Faults that the workload injected:', scriptedFaults),
    ...section('Restarts:', restarts),
    ...(failure?.hint ? [failure.hint] : []),
  ];
}

/** One line for each node and status that a search has restarted. */
export function restartRemarks(restarts: SearchResult['restarts'] = []): string[] {
  return restarts.map(
    ({ node, status, count, seed }) =>
      `${node} after status ${status} (${count === 1 ? 'once,' : `${count} times, first`} in seed ${seed})`,
  );
}

function section(heading: string, all: readonly Omit<ScriptedFault, 'kind'>[]): string[] {
  const width = Math.max(...all.map(({ node }) => node.length));
  const lines = all.flatMap(({ timeMs, node, text, detail }) => [
    `  ${(timeMs / 1000).toFixed(6).padStart(11)} s  ${node.padEnd(width)}  ${text}`,
    ...(detail ? [detail] : []),
  ]);
  return all.length === 0 ? [] : [[heading, ...lines].join('\n')];
}
