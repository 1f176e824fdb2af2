/** Translates addresses of code into source positions, with the functions that were inlined there. */
import { unlessMalformed } from '../component.ts';
import { Cursor, type Sections } from './cursor.ts';
import { numberOf } from './forms.ts';
import { LineTable } from './line-table.ts';
import { covers } from './ranges.ts';
import { attribute, Unit, type Entry } from './unit.ts';

/** A function and a position in it. Line and column are 0 where the compiler knows none. */
export interface SourceFrame {
  /** With its namespaces and classes. */
  readonly name: string | undefined;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

const INLINED_FUNCTION = 0x1d;
const FUNCTION = 0x2e;
/** The tags of classes, structures, unions and namespaces. */
const scopes = new Set([0x02, 0x13, 0x17, 0x39]);

/** Reads DWARF 4 and 5. Information that is corrupt or of another version counts as absent. */
export class Symbolizer {
  readonly #units: Unit[] = [];

  constructor(sections: Sections) {
    const cursor = new Cursor(sections('info'));
    unlessMalformed(() => {
      while (!cursor.atEnd()) {
        const start = cursor.offset;
        cursor.offset = cursor.unitEnd();
        unlessMalformed(() => this.#units.push(new Unit(sections, start)));
      }
    });
  }

  /**
   * @param address - an offset in the contents of the code section
   * @returns the innermost function first; all but the last were inlined. Empty if nothing is known.
   */
  locate(address: number): SourceFrame[] {
    for (const unit of this.#units) {
      const frames = unlessMalformed(() =>
        covers(unit, unit.root, address) ? this.#locateIn(unit, address) : undefined,
      );
      if (frames !== undefined) return frames;
    }
    return [];
  }

  /** Where the rows of all line tables begin. */
  rowAddresses(): number[] {
    return this.#units.flatMap(
      (unit) => unlessMalformed(() => new LineTable(unit).addresses()) ?? [],
    );
  }

  #locateIn(unit: Unit, address: number): SourceFrame[] | undefined {
    const lines = new LineTable(unit);
    let position: { file: number; line: number; column: number } | undefined = lines.find(address);
    if (position === undefined) return undefined;
    let entry: Entry | undefined;
    for (const candidate of unit.entries().values()) {
      if (isFunction(candidate) && covers(unit, candidate, address)) entry = candidate;
    }
    const frames: SourceFrame[] = [];
    for (;;) {
      const name = entry && this.#nameOf(unit, entry);
      const { file, line, column } = position;
      frames.push({ name, file: lines.path(file) ?? '?', line, column });
      if (entry?.tag !== INLINED_FUNCTION) return frames;
      position = {
        file: numberOf(entry.values.get(attribute.callFile)) ?? 0,
        line: numberOf(entry.values.get(attribute.callLine)) ?? 0,
        column: numberOf(entry.values.get(attribute.callColumn)) ?? 0,
      };
      do entry = entry.parent;
      while (entry !== undefined && !isFunction(entry));
    }
  }

  /** An inlined function refers to its definition, and a definition to its declaration. */
  #nameOf(unit: Unit, entry: Entry, references = 4): string | undefined {
    const reference =
      entry.values.get(attribute.abstractOrigin) ?? entry.values.get(attribute.specification);
    if (typeof reference === 'object' && references > 0) {
      const offset = reference.number + (reference.kind === 'unit reference' ? unit.start : 0);
      const other = this.#units.find(({ end }) => offset < end);
      const target = other?.entries().get(offset);
      if (other !== undefined && target !== undefined) {
        return this.#nameOf(other, target, references - 1);
      }
    }
    return qualifiedName(unit, entry);
  }
}

function qualifiedName(unit: Unit, entry: Entry): string | undefined {
  let name = unit.text(entry, attribute.name);
  if (name === undefined) return undefined;
  for (let scope = entry.parent; scope && scopes.has(scope.tag); scope = scope.parent) {
    const outer = unit.text(scope, attribute.name);
    if (outer !== undefined) name = `${outer}::${name}`;
  }
  return name;
}

function isFunction({ tag }: Entry): boolean {
  return tag === FUNCTION || tag === INLINED_FUNCTION;
}
