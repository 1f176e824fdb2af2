/** Times as pax records of a tar archive hold them: decimal seconds since 1970. */

const BILLION = 1_000_000_000n;

/** A point in time. */
interface Time {
  readonly seconds: number;
  /** 0 to 999,999,999, also before 1970. */
  readonly nanoseconds: number;
}

/** For example `1700000000.5`. */
export function formatTime({ seconds, nanoseconds }: Time): string {
  const total = BigInt(seconds) * BILLION + BigInt(nanoseconds);
  const size = total < 0 ? -total : total;
  const fraction = String(size % BILLION)
    .padStart(9, '0')
    .replace(/0+$/, '');
  return `${total < 0 ? '-' : ''}${size / BILLION}${fraction === '' ? '' : `.${fraction}`}`;
}

/** Reads what {@link formatTime} writes, and longer fractions; undefined for anything else. */
export function parseTime(text: string): Time | undefined {
  const [, sign, whole = '', fraction = ''] = /^(-?)(\d{1,15})(?:\.(\d*))?$/.exec(text) ?? [];
  if (sign === undefined) return undefined;
  const size = BigInt(whole) * BILLION + BigInt(fraction.slice(0, 9).padEnd(9, '0'));
  const total = sign === '-' ? -size : size;
  const nanoseconds = ((total % BILLION) + BILLION) % BILLION;
  return {
    seconds: Number((total - nanoseconds) / BILLION),
    nanoseconds: Number(nanoseconds),
  };
}
