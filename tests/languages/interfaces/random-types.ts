/** Random WIT types, and random values of them in jco's conventions. */
import { seededRandom } from '../../support/random.ts';

/** A type, as WIT names it. */
export interface RandomType {
  readonly wit: string;
  readonly value: () => unknown;
  /** Whether `undefined` is one of its values. */
  readonly isNullable?: boolean;
}

const typedArrays: Record<string, { from(items: never[]): unknown }> = {
  ...{ u8: Uint8Array, s8: Int8Array, u16: Uint16Array, s16: Int16Array, u32: Uint32Array },
  ...{ s32: Int32Array, u64: BigUint64Array, s64: BigInt64Array },
  ...{ f32: Float32Array, f64: Float64Array },
};

const names = { a: 'a', 'two-words': 'twoWords', 'get-URL': 'getUrl', x2: 'x2', '%type': 'type' };

/** Makes types, and collects the definitions that they need. */
export class RandomTypes {
  readonly definitions: string[] = [];
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  type(depth = 3): RandomType {
    const inner = (): RandomType => this.type(depth - 1);
    const perhaps = (): RandomType | undefined => (this.below(3) === 0 ? undefined : inner());
    const members = Object.entries(names).slice(this.below(5));
    switch (depth === 0 ? -1 : this.below(10)) {
      case 0:
      case 1: {
        const { wit, value } = inner();
        const items = (): never[] => Array.from({ length: this.below(4) }, value) as never[];
        return { wit: `list<${wit}>`, value: () => typedArrays[wit]?.from(items()) ?? items() };
      }
      case 2: {
        const fields = members.map(inner);
        const wit = `tuple<${fields.map((each) => each.wit).join()}>`;
        return { wit, value: () => fields.map((each) => each.value()) };
      }
      case 3: {
        const fields = members.map(([name, key]) => ({ name, key, ...inner() }));
        const wit = this.#define(
          'record',
          fields.map((each) => `${each.name}: ${each.wit}`),
        );
        return {
          wit,
          value: () => Object.fromEntries(fields.map((each) => [each.key, each.value()])),
        };
      }
      case 4: {
        const cases = members.map(([name]) => ({ name, type: perhaps() }));
        const parts = cases.map(({ name, type }) => (type ? `${name}(${type.wit})` : name));
        const value = (): object => {
          const { name, type } = this.#pick(cases);
          return { tag: name.replace('%', ''), ...(type && { val: type.value() }) };
        };
        return { wit: this.#define('variant', parts), value };
      }
      case 5: {
        const cases = Array.from({ length: this.#pick([1, 3, 257]) }, (_, i) => `case-n${i}`);
        return {
          wit: this.#define('enum', cases),
          value: () => this.#pick([...cases.slice(0, 2), cases.at(-1)]),
        };
      }
      case 6: {
        const flags = Array.from({ length: this.#pick([1, 8, 9, 17, 32]) }, (_, i) => i);
        const value = (): object =>
          Object.fromEntries(flags.map((i) => [`isN${i}`, this.below(2) === 0]));
        return {
          wit: this.#define(
            'flags',
            flags.map((i) => `is-n${i}`),
          ),
          value,
        };
      }
      case 7: {
        const { wit, value, isNullable } = inner();
        const some = (): unknown => (isNullable ? { tag: 'some', val: value() } : value());
        const none = isNullable ? { tag: 'none' } : undefined;
        const either = (): unknown => (this.below(3) === 0 ? none : some());
        return { wit: `option<${wit}>`, value: either, isNullable: !isNullable };
      }
      case 8: {
        const [ok, err] = [perhaps(), perhaps()];
        const wit = err
          ? `result<${ok?.wit ?? '_'}, ${err.wit}>`
          : ok
            ? `result<${ok.wit}>`
            : 'result';
        const value = (): object =>
          this.below(2) === 0 ? { tag: 'ok', val: ok?.value() } : { tag: 'err', val: err?.value() };
        return { wit, value };
      }
      default:
        return this.#primitive();
    }
  }

  #primitive(): RandomType {
    const floats = [0, -0, 1.5, -(2 ** -149), 2 ** 127, Infinity, NaN];
    const others: Record<string, unknown[]> = {
      bool: [true, false],
      char: ['\0', 'a', 'é', '\uffff', '😀', '\u{10ffff}'],
      string: ['', 'plain', 'nul\0', 'größe 😀', 'x'.repeat(300)],
      f32: floats,
      f64: [...floats, Math.PI, Number.MIN_VALUE],
    };
    const wit = this.#pick([...Object.keys(typedArrays), 'bool', 'char', 'string', 'string']);
    const bits = BigInt(wit in others ? 8 : wit.slice(1));
    const low = wit.startsWith('s') ? -(2n ** (bits - 1n)) : 0n;
    const integers = [low, low + 2n ** bits - 1n, low + 2n ** (bits - 1n), 1n, 77n];
    const values = others[wit] ?? (bits === 64n ? integers : integers.map(Number));
    return { wit, value: () => this.#pick<unknown>(values) };
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }

  #define(kind: string, parts: readonly string[]): string {
    const name = `t${this.definitions.length}`;
    this.definitions.push(`${kind} ${name} { ${parts.join(', ')} }`);
    return name;
  }
}
