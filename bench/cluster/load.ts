/** What the load generator is told and what it prints: see load.cc. */
import { isLong } from '../../tests/support/settings.ts';
import { median } from '../support/report.ts';

/** What a store speaks, as the load generator calls it. */
export type Protocol = 'redis' | 'etcd';

/** So many clients, with values of so many bytes. */
export interface Load {
  readonly clients: number;
  readonly bytes: number;
}

/** How a store did under a load. */
export interface Writes {
  readonly perSecond: number;
  /** Microseconds within which half of the writes were answered. */
  readonly median: number;
  /** The same of 99 in 100. */
  readonly p99: number;
}

export const loads: readonly Load[] = [100, 1024].flatMap((bytes) =>
  [1, 16, 64, 256].map((clients) => ({ clients, bytes })),
);

/** How often each load is measured. */
export const rounds = 3;

export const milliseconds = isLong() ? 2000 : 1000;

/** The arguments of the load generator. */
export function argumentsFor(
  protocol: Protocol,
  host: string,
  port: number,
  { clients, bytes }: Load,
): string[] {
  return [protocol, host, ...[port, clients, bytes, milliseconds].map(String)];
}

/** The medians of what the load generator, or the program for the floor, printed in several runs. */
export function summarize(printed: readonly string[]): Writes {
  const figures = printed.map((line) => line.trim().split(' ').map(Number));
  const column = (i: number): number => median(figures.map((each) => each[i] ?? NaN));
  return { perSecond: column(0), median: column(1), p99: column(2) };
}
