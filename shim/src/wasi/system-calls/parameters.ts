/** How the arguments of system calls are decoded, with the layouts of 32-bit RISC-V Linux. */
import { formatBytes } from '../trace-text.ts';
import { constants, socketOptions } from './constants.ts';

/** Formats the argument `value`, which is number `index` of its call. */
export type Decoder = (value: number, call: Call, index: number) => string;

/** A parameter of a system call. */
export interface Parameter {
  readonly index: number;
  readonly decode: Decoder;
  /** Whether it points to memory that the call fills in. */
  readonly isOutput: boolean;
}

const LONGEST_PATH = 4096;
/** How many elements of an array are shown. */
const ELEMENTS = 8;

/** A call's arguments and the program's memory. Reading outside that throws a RangeError. */
export class Call {
  readonly view: DataView;
  /** As the kernel returns it; 0 until it has. */
  readonly result: number;
  readonly #arguments: Int32Array;

  constructor(view: DataView, values: Int32Array, result = 0) {
    this.view = view;
    this.result = result;
    this.#arguments = values;
  }

  /** Shows the address in place of what is not there or was not filled in. */
  format({ index, decode, isOutput }: Parameter): string {
    const value = this.argument(index);
    if (isOutput && this.result < 0) return pointer(value);
    try {
      return decode(value, this, index);
    } catch (error) {
      if (error instanceof RangeError) return pointer(value);
      throw error;
    }
  }

  argument(index: number): number {
    return this.#arguments[index] ?? 0;
  }

  int(address: number): number {
    return this.view.getInt32(address >>> 0, true);
  }

  long(address: number): bigint {
    return this.view.getBigInt64(address >>> 0, true);
  }

  bytes(address: number, length: number): Uint8Array {
    return new Uint8Array(this.view.buffer, address >>> 0, length >>> 0);
  }

  /** The bytes before the first null byte. */
  string(address: number, limit = LONGEST_PATH): Uint8Array {
    const bytes = this.bytes(address, Math.min(limit, this.view.byteLength - (address >>> 0)));
    const end = bytes.indexOf(0);
    return end === -1 ? bytes : bytes.subarray(0, end);
  }
}

function pointer(value: number): string {
  return value === 0 ? 'NULL' : `0x${(value >>> 0).toString(16)}`;
}

function unlessNull(decode: Decoder): Decoder {
  return (value, call, index) => (value === 0 ? 'NULL' : decode(value, call, index));
}

function array(address: number, count: number, size: number, show: (at: number) => string): string {
  const length = Math.min(count >>> 0, ELEMENTS);
  const shown = Array.from({ length }, (_, i) => show((address >>> 0) + i * size));
  return `[${[...shown, ...(count >>> 0 > length ? ['…'] : [])].join(', ')}]`;
}

/** The buffers of an I/O vector, of which the first `total` bytes have data. */
function vector(call: Call, address: number, count: number, total: number): string {
  let rest = total;
  return array(address, count, 8, (at) => {
    const length = Math.min(call.int(at + 4) >>> 0, rest);
    rest -= length;
    return formatBytes(call.bytes(call.int(at), length));
  });
}

function socketAddress(call: Call, address: number, length: number): string {
  const [UNIX, INET, INET6] = [1, 2, 10];
  if (address === 0) return 'NULL';
  if (length < 2) return '{}';
  const at = address >>> 0;
  const family = call.view.getUint16(at, true);
  const parts = [constants.family(family)];
  if (family === UNIX && length > 2) {
    const isAbstract = call.view.getUint8(at + 2) === 0;
    const path = isAbstract ? call.bytes(at + 3, length - 3) : call.string(at + 2, length - 2);
    parts.push(`${isAbstract ? '@' : ''}${formatBytes(path, LONGEST_PATH)}`);
  } else if (family === INET) {
    parts.push(`${call.bytes(at + 4, 4).join('.')}:${call.view.getUint16(at + 2)}`);
  } else if (family === INET6) {
    const groups = Array.from({ length: 8 }, (_, i) => call.view.getUint16(at + 8 + 2 * i));
    const { host } = new URL(`x://[${groups.map((group) => group.toString(16)).join(':')}]`);
    parts.push(`${host}:${call.view.getUint16(at + 2)}`);
  }
  return `{${parts.join(', ')}}`;
}

function message(call: Call, at: number, total: number): string {
  const name = socketAddress(call, call.int(at), call.int(at + 4));
  return `{msg_name=${name}, msg_iov=${vector(call, call.int(at + 8), call.int(at + 12), total)}}`;
}

function event(call: Call, at: number): string {
  const data = BigInt.asUintN(64, call.long(at + 8)).toString(16);
  return `{events=${constants.epoll(call.int(at))}, data=0x${data}}`;
}

const octal: Decoder = (value) => `0${(value >>> 0).toString(8)}`;

/** Decoders of what a call is given, by the word that signatures.ts uses. */
export const inputs = {
  ...constants,
  int: String,
  size: (value) => String(value >>> 0),
  hex: (value) => `0x${(value >>> 0).toString(16)}`,
  pointer,
  mode: octal,
  /** The mode of `openat`, which counts only with O_CREAT or O_TMPFILE. */
  newMode: (value, call, index) =>
    (call.argument(index - 1) & 0o20000100) === 0 ? '' : octal(value, call, index),
  /** The argument of `fcntl64`. */
  command: (value, call, index) => {
    const command = constants.fcntl(call.argument(index - 1));
    if (command === 'F_SETFL') return constants.status(value);
    if (command.includes('LK')) return pointer(value);
    return command.startsWith('F_GET') ? '' : String(value);
  },
  option: (value, call, index) => (socketOptions.get(call.argument(index - 1)) ?? String)(value),
  /** A 64-bit number whose halves are two arguments; the other one is `_`. */
  low: (value, call, index) => String(call.argument(index + 1) * 2 ** 32 + (value >>> 0)),
  high: (value, call, index) => String(value * 2 ** 32 + (call.argument(index + 1) >>> 0)),
  _: () => '',
  path: unlessNull((value, call) => formatBytes(call.string(value), LONGEST_PATH)),
  strings: unlessNull((value, call) => {
    const shown: string[] = [];
    for (let at = value; call.int(at) !== 0 && shown.length <= ELEMENTS; at += 4) {
      shown.push(
        shown.length < ELEMENTS ? formatBytes(call.string(call.int(at)), LONGEST_PATH) : '...',
      );
    }
    return `[${shown.join(', ')}]`;
  }),
  // The next argument is the length of these.
  data: unlessNull((value, call, i) => formatBytes(call.bytes(value, call.argument(i + 1)))),
  vector: unlessNull((value, call, i) => vector(call, value, call.argument(i + 1), Infinity)),
  address: (value, call, i) => socketAddress(call, value, call.argument(i + 1)),
  header: unlessNull((value, call) => message(call, value, Infinity)),
  integer: unlessNull((value, call) => `[${call.int(value)}]`),
  time: unlessNull((value, call) => `{tv_sec=${call.long(value)}, tv_nsec=${call.int(value + 8)}}`),
  event: unlessNull((value, call) => event(call, value)),
  polled: unlessNull((value, call, i) =>
    array(value, call.argument(i + 1), 8, (at) => {
      return `{fd=${call.int(at)}, events=${constants.poll(call.int(at + 4) & 0xffff)}}`;
    }),
  ),
  signals: unlessNull((value, call) => {
    const set = call.long(value);
    const all = Array.from({ length: 64 }, (_, i) => i + 1);
    const members = all.filter((signal) => ((set >> BigInt(signal - 1)) & 1n) === 1n);
    const isMost = members.length > 32;
    const shown = isMost ? all.filter((signal) => !members.includes(signal)) : members;
    return `${isMost ? '~' : ''}[${shown.map((signal) => constants.signal(signal)).join(' ')}]`;
  }),
} satisfies Record<string, Decoder>;

/** Decoders of what a call has filled in; signatures.ts writes `>` before these. */
export const outputs = {
  '>integer': inputs.integer,
  '>time': inputs.time,
  '>signals': inputs.signals,
  '>path': inputs.path,
  '>long': unlessNull((value, call) => `[${call.long(value)}]`),
  '>pair': unlessNull((value, call) => `[${call.int(value)}, ${call.int(value + 4)}]`),
  '>data': unlessNull((value, call, i) =>
    formatBytes(call.bytes(value, Math.min(call.result, call.argument(i + 1) >>> 0))),
  ),
  '>vector': unlessNull((value, call, i) => vector(call, value, call.argument(i + 1), call.result)),
  '>header': unlessNull((value, call) => message(call, value, call.result)),
  '>address': unlessNull((value, call, i) =>
    socketAddress(call, value, call.int(call.argument(i + 1))),
  ),
  '>events': unlessNull((value, call) => array(value, call.result, 16, (at) => event(call, at))),
  '>statx': unlessNull((value, call) => {
    const mode = (call.int(value + 28) & 0xffff).toString(8);
    return `{stx_mode=0${mode}, stx_size=${call.long(value + 40)}, …}`;
  }),
} satisfies Record<string, Decoder>;
