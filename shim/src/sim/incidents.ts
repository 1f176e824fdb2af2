/** The parts of reports about what no seed has chosen: scripted faults, and restarts. */
import type { RunResult, ScriptedFault } from './result.ts';
import type { SearchResult } from './search.ts';

/** The sections of a failure's report. */
export function incidentSections({ scriptedFaults, restarts }: RunResult): string[] {
  return [
    ...(scriptedFaults ? [timedList('Faults that the workload injected:', scriptedFaults)] : []),
    ...(restarts ? [timedList('Restarts:', restarts)] : []),
  ];
}

/** One line for each node and status that a search has restarted. */
export function restartRemarks(restarts: SearchResult['restarts'] = []): string[] {
  return restarts.map(
    ({ node, status, count, seed }) =>
      `${node} after status ${status} (${count === 1 ? 'once,' : `${count} times, first`} in seed ${seed})`,
  );
}

/** A list of faults or restarts, with their details. */
export function timedList(heading: string, all: readonly Omit<ScriptedFault, 'kind'>[]): string {
  const width = all.reduce((most, { node }) => Math.max(most, node.length), 0);
  const lines = all.flatMap(({ timeMs, node, text, detail }) => [
    `  ${(timeMs / 1000).toFixed(6).padStart(11)} s  ${node.padEnd(width)}  ${text}`,
    ...(detail ? [detail] : []),
  ]);
  return [heading, ...lines].join('\n');
}
