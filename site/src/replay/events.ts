/** How the events of a run are grouped and written. */
import type { SimEvent } from '../../../shim/src/sim/index.ts';
import { hexDump } from '../cluster/hex-dump.ts';

/** The groups that the timeline can hide, from the least important. Faults are always shown. */
export const groups = ['syscall', 'message', 'disk', 'output', 'other', 'fault'] as const;
export type Group = (typeof groups)[number];

const groupOfType: Partial<Record<string, Group>> = {
  ...{ syscall: 'syscall', message: 'message', receive: 'message' },
  ...{ stdout: 'output', stderr: 'output', fault: 'fault', failure: 'fault' },
  ...{ start: 'other', exit: 'other', resume: 'other', assertion: 'other', heal: 'other' },
};

/** The disk has the most types, such as `write`, `sync` and `rename`. */
export function groupOf({ type }: SimEvent): Group {
  return groupOfType[type] ?? 'disk';
}

/** The event in one line. */
export function summaryOf({ type, text, bytes, peer }: SimEvent): string {
  const direction = peer === undefined ? '' : `${type === 'receive' ? 'from' : 'to'} ${peer}, `;
  const line = text === '' ? new TextDecoder().decode(bytes) : direction + text;
  return line.trimEnd().replaceAll(/\n\s*/g, ' ↵ ');
}

/** Bytes as text if they are text, and otherwise as a hex dump. */
export function formatBytes(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes, { stream: true });
  if (!/[^\P{Cc}\t\r\n]|\ufffd/u.test(text)) return text;
  return hexDump(Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(''));
}

export function formatTime(timeMs: number): string {
  return `${(timeMs / 1000).toFixed(6)} s`;
}
