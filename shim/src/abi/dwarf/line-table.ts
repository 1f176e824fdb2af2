/** A unit's part of `.debug_line`: its source files, and the source position of each address. */
import { Cursor } from './cursor.ts';
import { numberOf, readValue, textOf, WORD } from './forms.ts';
import { attribute, type Unit } from './unit.ts';

/** A row of the table. Line and column are 0 where the compiler knows none. */
export interface Row {
  address: number;
  file: number;
  line: number;
  column: number;
}

interface File {
  readonly name: string;
  readonly directory: number;
}

/** Runs the table's program for each look-up, as there are only a few. */
export class LineTable {
  readonly #unit: Unit;
  readonly #cursor: Cursor;
  readonly #program: number;
  readonly #end: number;
  readonly #instructionSize: number;
  readonly #lineBase: number;
  readonly #lineRange: number;
  /** The number of operands of each standard opcode, from opcode 1. */
  readonly #operands: number[] = [];
  readonly #directories: readonly File[];
  readonly #files: readonly File[];

  constructor(unit: Unit) {
    this.#unit = unit;
    const cursor = new Cursor(unit.sections('line'), unit.base(attribute.lineTable));
    this.#cursor = cursor;
    this.#end = cursor.unitEnd();
    const version = cursor.fixed(2);
    if (version >= 5) cursor.offset += 2; // the sizes of addresses and segment selectors
    this.#program = cursor.fixed(WORD) + cursor.offset;
    this.#instructionSize = cursor.byte();
    cursor.offset += version >= 4 ? 2 : 1; // operations per instruction, and default_is_stmt
    this.#lineBase = (cursor.byte() << 24) >> 24;
    this.#lineRange = cursor.byte();
    if (this.#lineRange === 0) throw new RangeError('the line range is 0');
    for (let count = cursor.byte() - 1; count > 0; count--) this.#operands.push(cursor.byte());
    this.#directories = version >= 5 ? this.#describedList() : this.#plainList(false);
    this.#files = version >= 5 ? this.#describedList() : this.#plainList(true);
  }

  /** The path of a file, absolute unless the compiler's directory was mapped to a relative one. */
  path(index: number): string | undefined {
    const file = this.#files[index];
    if (file === undefined) return undefined;
    const directory = file.directory === 0 ? '' : this.#directories[file.directory]?.name;
    const root = this.#unit.text(this.#unit.root, attribute.directory);
    return [root ?? '', directory ?? '', file.name].reduce((path, part) => {
      if (path === '' || part.startsWith('/')) return part;
      return part === '' ? path : `${path}/${part}`;
    });
  }

  find(address: number): Row | undefined {
    let previous: Row | undefined;
    let isDropped = false;
    for (const [row, endsSequence] of this.#rows()) {
      // Older linkers put functions that they dropped at 0.
      if (previous === undefined) isDropped = row.address === 0;
      else if (!isDropped && previous.address <= address && address < row.address) return previous;
      previous = endsSequence ? undefined : { ...row };
    }
    return undefined;
  }

  /** Where the rows begin. */
  addresses(): number[] {
    return Array.from(this.#rows(), ([row, endsSequence]) =>
      endsSequence ? [] : row.address,
    ).flat();
  }

  /** A list of DWARF 4, whose indices begin at 1. */
  #plainList(ofFiles: boolean): File[] {
    const cursor = this.#cursor;
    const list = [{ name: '', directory: 0 }];
    for (let name = cursor.text(); name !== ''; name = cursor.text()) {
      // A file has its directory, time and size.
      const [directory = 0] = ofFiles ? [0, 1, 2].map(() => cursor.unsigned()) : [];
      list.push({ name, directory });
    }
    return list;
  }

  /** A list of DWARF 5, which begins with the format of its elements. */
  #describedList(): File[] {
    const [PATH, DIRECTORY] = [1, 2];
    const cursor = this.#cursor;
    const format = Array.from({ length: cursor.byte() }, () => ({
      content: cursor.unsigned(),
      form: cursor.unsigned(),
    }));
    const count = cursor.unsigned();
    if (count > this.#end - cursor.offset) throw new RangeError('a list of files is too long');
    return Array.from({ length: count }, () => {
      const values = new Map(format.map(({ content, form }) => [content, readValue(cursor, form)]));
      return {
        name: textOf(values.get(PATH), this.#unit.sections) ?? '',
        directory: numberOf(values.get(DIRECTORY)) ?? 0,
      };
    });
  }

  /** The rows in order; one object serves a whole sequence. */
  *#rows(): Generator<[row: Row, endsSequence: boolean]> {
    const [EXTENDED, COPY, END_SEQUENCE, SET_ADDRESS] = [0, 1, 1, 2];
    const first = { address: 0, file: 1, line: 1, column: 0 };
    const cursor = this.#cursor;
    cursor.offset = this.#program;
    let row = { ...first };
    while (cursor.offset < this.#end) {
      const opcode = cursor.byte();
      if (opcode > this.#operands.length) {
        row.line += this.#lineBase + (this.#advanceBy(opcode, row) % this.#lineRange);
        yield [row, false];
      } else if (opcode === COPY) {
        yield [row, false];
      } else if (opcode === EXTENDED) {
        const end = cursor.unsigned() + cursor.offset;
        const extended = cursor.byte();
        if (extended === SET_ADDRESS) row.address = cursor.fixed(WORD);
        cursor.offset = end;
        if (extended !== END_SEQUENCE) continue;
        yield [row, true];
        row = { ...first };
      } else {
        this.#execute(opcode, row);
      }
    }
  }

  /** Advances the address as a special opcode does, and returns the opcode's number among those. */
  #advanceBy(opcode: number, row: Row): number {
    const special = opcode - this.#operands.length - 1;
    row.address += Math.floor(special / this.#lineRange) * this.#instructionSize;
    return special;
  }

  #execute(opcode: number, row: Row): void {
    const cursor = this.#cursor;
    switch (opcode) {
      case 2: // advance_pc
        row.address += cursor.unsigned() * this.#instructionSize;
        return;
      case 3: // advance_line
        row.line += cursor.signed();
        return;
      case 4: // set_file
        row.file = cursor.unsigned();
        return;
      case 5: // set_column
        row.column = cursor.unsigned();
        return;
      case 8: // const_add_pc
        this.#advanceBy(255, row);
        return;
      case 9: // fixed_advance_pc
        row.address += cursor.fixed(2);
        return;
      default:
        for (let count = this.#operands[opcode - 1] ?? 0; count > 0; count--) cursor.unsigned();
    }
  }
}
