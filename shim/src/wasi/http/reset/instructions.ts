/** Finds out whether a module's code changes state other than memories and globals. */
import { Reader } from '../../../abi/component.ts';

/** What follows an opcode. `unsafe` is for instructions that are unknown or change other state. */
type Operands =
  | 'none'
  | 'number'
  | 'two-numbers'
  | 'block'
  | 'memory'
  | 'memory-and-lane'
  | 'unsafe';

/**
 * Whether the contents of a code section leave tables, segments and garbage-collected objects alone.
 * The answer is no for instructions that are not known here.
 *
 * @throws RangeError if the section is malformed
 */
export function changesOnlyMemoriesAndGlobals(code: Reader): boolean {
  for (let functions = code.unsigned(); functions > 0; functions--) {
    const body = new Reader(code.take(code.unsigned()), 0);
    for (let groups = body.unsigned(); groups > 0; groups--) {
      body.unsigned();
      skipType(body);
    }
    while (!body.atEnd()) if (!skipInstruction(body, body.byte())) return false;
  }
  return true;
}

/** Skips a constant expression. Returns false if it makes a garbage-collected object. */
export function skipExpression(reader: Reader): boolean {
  const END = 0x0b;
  for (let opcode = reader.byte(); opcode !== END; opcode = reader.byte()) {
    if (!skipInstruction(reader, opcode)) return false;
  }
  return true;
}

/** Skips a value type or a block type. */
export function skipType(reader: Reader): void {
  const [REF_NULL, REF] = [0x63, 0x64];
  if (reader.peek() === REF_NULL || reader.peek() === REF) reader.byte();
  skipNumber(reader);
}

function skipNumber(reader: Reader): void {
  while (reader.byte() >= 0x80);
}

function skipInstruction(reader: Reader, opcode: number): boolean {
  switch (opcode) {
    case 0x0e: // br_table
      for (let labels = reader.unsigned() + 1; labels > 0; labels--) skipNumber(reader);
      return true;
    case 0x1c: // select with types
      for (let types = reader.unsigned(); types > 0; types--) skipType(reader);
      return true;
    case 0x1f: // try_table: the first two kinds of clauses have a tag before their label.
      skipType(reader);
      for (let clauses = reader.unsigned(); clauses > 0; clauses--) {
        skipOperands(reader, reader.byte() < 2 ? 'two-numbers' : 'number');
      }
      return true;
    case 0x43: // f32.const
    case 0x44: // f64.const
      reader.take(opcode === 0x43 ? 4 : 8);
      return true;
    case 0xfc:
      return skipOperands(reader, bulkOperands[reader.unsigned()] ?? 'unsafe');
    case 0xfd: {
      const operation = reader.unsigned();
      // v128.const and i8x16.shuffle
      if (operation === 0x0c || operation === 0x0d) reader.take(16);
      return skipOperands(reader, vectorOperands[operation] ?? 'unsafe');
    }
    case 0xfe:
      return skipOperands(reader, atomicOperands[reader.unsigned()] ?? 'unsafe');
    default:
      return skipOperands(reader, plainOperands[opcode] ?? 'unsafe');
  }
}

function skipOperands(reader: Reader, operands: Operands): boolean {
  const HAS_MEMORY_INDEX = 0x40;
  switch (operands) {
    case 'none':
      return true;
    case 'number':
      skipNumber(reader);
      return true;
    case 'two-numbers':
      skipNumber(reader);
      skipNumber(reader);
      return true;
    case 'block':
      skipType(reader);
      return true;
    case 'memory':
    case 'memory-and-lane':
      if ((reader.unsigned() & HAS_MEMORY_INDEX) !== 0) skipNumber(reader);
      skipNumber(reader);
      if (operands === 'memory-and-lane') reader.byte();
      return true;
    case 'unsafe':
      return false;
  }
}

/** A table by opcode, from ranges that include both ends. */
function table(...ranges: (readonly [first: number, last: number, Operands])[]): Operands[] {
  const size = Math.max(...ranges.map(([, last]) => last)) + 1;
  const operands = new Array<Operands>(size).fill('unsafe');
  for (const [first, last, kind] of ranges) operands.fill(kind, first, last + 1);
  return operands;
}

/** Left out: table.set (0x26), and the prefix of garbage-collected objects (0xfb). */
const plainOperands = table(
  [0x00, 0x01, 'none'], // unreachable, nop
  [0x02, 0x04, 'block'], // block, loop, if
  [0x05, 0x05, 'none'], // else
  [0x06, 0x06, 'block'], // try
  [0x07, 0x09, 'number'], // catch, throw, rethrow
  [0x0a, 0x0b, 'none'], // throw_ref, end
  [0x0c, 0x0d, 'number'], // br, br_if
  [0x0f, 0x0f, 'none'], // return
  [0x10, 0x15, 'number'], // calls
  [0x11, 0x11, 'two-numbers'], // call_indirect
  [0x13, 0x13, 'two-numbers'], // return_call_indirect
  [0x18, 0x18, 'number'], // delegate
  [0x19, 0x1b, 'none'], // catch_all, drop, select
  [0x20, 0x25, 'number'], // locals, globals, table.get
  [0x28, 0x3e, 'memory'], // loads and stores
  [0x3f, 0x42, 'number'], // memory.size, memory.grow, integer constants
  [0x45, 0xc4, 'none'], // arithmetic
  [0xd0, 0xd6, 'number'], // references
  [0xd1, 0xd1, 'none'], // ref.is_null
  [0xd3, 0xd4, 'none'], // ref.eq, ref.as_non_null
);

/** Left out: data.drop, elem.drop, and the instructions that write to tables. */
const bulkOperands = table(
  [0, 7, 'none'], // saturating conversions
  [8, 8, 'two-numbers'], // memory.init
  [10, 10, 'two-numbers'], // memory.copy
  [11, 11, 'number'], // memory.fill
  [16, 16, 'number'], // table.size
  [19, 22, 'none'], // wide arithmetic
);

const vectorOperands = table(
  [0x00, 0x113, 'none'],
  [0x00, 0x0b, 'memory'], // loads and stores
  [0x15, 0x22, 'number'], // lanes, whose index is below 128
  [0x54, 0x5b, 'memory-and-lane'],
  [0x5c, 0x5d, 'memory'], // loads with zero extension
);

const atomicOperands = table(
  [0x00, 0x02, 'memory'], // notify, wait
  [0x03, 0x03, 'number'], // fence
  [0x10, 0x4e, 'memory'],
);
