/**
 * The code of single values: what reads them from core values or guest memory and what writes them
 * there. What several functions need becomes a helper function or a table of the module.
 */
import { camelCase } from '../src/abi/wit.ts';
import type { WitType } from '../src/abi/wit.ts';
import { isBytes, witType } from './interfaces.ts';
import { cases, flatten, layout, offsets, payloadOffset } from './layout.ts';
import type { CaseType } from './layout.ts';
import { pascalCase } from './names.ts';

/** What follows `get` and `set` in the names of a DataView's methods. */
const accessors = {
  u16: 'Uint16',
  u32: 'Uint32',
  s32: 'Int32',
  u64: 'BigUint64',
  s64: 'BigInt64',
} as const;

/** Writes the values of one generated module. */
export class ValueCode {
  /** Helper functions and tables by name, in order of first use. */
  readonly helpers = new Map<string, string>();
  /** The TypeScript type of a host's value. */
  readonly typeText: (type: WitType) => string;
  readonly #kinds: readonly string[];
  #temporaries = 0;

  /** @param kinds - the resource kinds, by their number in the handle table */
  constructor(kinds: readonly string[], typeText: (type: WitType) => string) {
    this.#kinds = kinds;
    this.typeText = typeText;
  }

  /** Adds a helper to the module unless it is there, and returns its name. */
  helper(name: string, write: (name: string) => string): string {
    if (!this.helpers.has(name)) this.helpers.set(name, write(name));
    return name;
  }

  /** Begins a function: its temporary names need to differ only from each other. */
  startFunction(): void {
    this.#temporaries = 0;
  }

  /** The expression that makes a core value of a host's value. */
  coreValue(type: WitType, value: string, parent: string): string {
    if (type.kind === 'primitive') {
      if (type.name === 'bool') return `${value} ? 1 : 0`;
      return type.name === 'u64' ? `BigInt.asIntN(64, ${value})` : value;
    }
    if (type.kind === 'count') return value;
    if (type.kind === 'own') {
      return `handles.add(${value}, ${this.kind(type.resource)}, ${parent})`;
    }
    if (type.kind === 'enum') return `caseIndex(${this.#indices(type)}, ${value})`;
    throw new Error(`a ${type.kind} is no core value`);
  }

  /** Statements that store a value at \`base + offset\`. */
  store(type: WitType, base: string, offset: number, value: string, parent: string): string[] {
    const position = at(base, offset);
    switch (type.kind) {
      case 'primitive':
        switch (type.name) {
          case 'bool':
            return [`memory.view.setUint8(${position}, ${value} ? 1 : 0);`];
          case 'u8':
            return [`memory.view.setUint8(${position}, ${value});`];
          case 'string':
            return [`memory.storeString(${position}, ${value});`];
          default:
            return [`memory.view.set${accessors[type.name]}(${position}, ${value}, true);`];
        }
      case 'count':
        return [`memory.storeCount(${position}, ${value});`];
      case 'alias':
        return this.store(type.type, base, offset, value, parent);
      case 'list': {
        if (isBytes(type)) return [`memory.storeBytes(${position}, ${value});`];
        const { size, alignment } = layout(type.element);
        const list = this.#temporary('list');
        const pointer = this.#temporary('pointer');
        const item = this.#temporary('item');
        const step = this.#temporary('at');
        return [
          `const ${list} = ${value};`,
          `const ${pointer} = memory.allocate(${alignment}, ${list}.length * ${size});`,
          `let ${step} = ${pointer};`,
          `for (const ${item} of ${list}) {`,
          ...this.store(type.element, step, 0, item, '0').map((line) => `  ${line}`),
          `  ${step} += ${size};`,
          `}`,
          `memory.storeList(${position}, ${pointer}, ${list}.length);`,
        ];
      }
      case 'tuple': {
        const starts = offsets(type.elements);
        return type.elements.flatMap((element, index) =>
          this.store(element, base, offset + (starts[index] ?? 0), `${value}[${index}]`, parent),
        );
      }
      case 'option': {
        const some = this.#temporary('some');
        return [
          `const ${some} = ${value};`,
          `if (${some} === undefined) {`,
          `  memory.view.setUint8(${position}, 0);`,
          `} else {`,
          `  memory.view.setUint8(${position}, 1);`,
          ...this.store(type.some, base, offset + payloadOffset(type), some, parent).map(
            (line) => `  ${line}`,
          ),
          `}`,
        ];
      }
      case 'enum':
        return [`memory.view.setUint8(${position}, caseIndex(${this.#indices(type)}, ${value}));`];
      case 'flags': {
        const { size } = layout(type);
        const setter = size === 1 ? 'setUint8' : size === 2 ? 'setUint16' : 'setUint32';
        return [`memory.view.${setter}(${position}, ${value}${size === 1 ? '' : ', true'});`];
      }
      case 'own':
        return [`memory.view.setInt32(${position}, ${this.coreValue(type, value, parent)}, true);`];
      case 'record':
      case 'variant':
      case 'result':
        return [`${this.#storeHelper(type)}(${position}, ${value});`];
      case 'borrow':
      case 'stream':
      case 'future':
        throw new Error(`a ${type.kind} inside a result does not occur`);
    }
  }

  #storeHelper(type: Extract<WitType, { kind: 'record' | 'variant' | 'result' }>): string {
    return this.helper(`store${identifier(type)}`, (name) => {
      const lines: string[] = [];
      if (type.kind === 'record') {
        const starts = offsets(Object.values(type.fields));
        Object.entries(type.fields).forEach(([field, fieldType], index) => {
          const value = `value.${camelCase(field)}`;
          lines.push(...this.store(fieldType, 'at', starts[index] ?? 0, value, '0'));
        });
      } else {
        lines.push('switch (value.tag) {');
        cases(type).forEach(([tag, payload], index) => {
          lines.push(`  case '${tag}':`, `    memory.view.setUint8(at, ${index});`);
          if (payload !== undefined) {
            const stores = this.store(payload, 'at', payloadOffset(type), 'value.val', '0');
            lines.push(...stores.map((line) => `    ${line}`));
          }
          lines.push('    return;');
        });
        lines.push('}');
      }
      return `  function ${name}(at: number, value: ${this.typeText(type)}): void {
${lines.map((line) => `    ${line}`).join('\n')}
  }`;
    });
  }

  /** The expression of a host value; takes its core values from the front of \`flat\`. */
  lift(type: WitType, flat: string[]): string {
    const take = (): string => {
      const core = flat.shift();
      if (core === undefined) throw new Error('a parameter has too few core values');
      return core;
    };
    switch (type.kind) {
      case 'primitive': {
        const core = take();
        switch (type.name) {
          case 'bool':
            return `${core} !== 0`;
          case 'u8':
            return `${core} & 0xff`;
          case 'u16':
            return `${core} & 0xffff`;
          case 'u32':
            return `${core} >>> 0`;
          case 's32':
          case 's64':
            return core;
          case 'u64':
            return `BigInt.asUintN(64, ${core})`;
          case 'string':
            return `memory.loadString(${core}, ${take()})`;
        }
        break;
      }
      case 'count':
        return take();
      case 'alias':
        return this.lift(type.type, flat);
      case 'list': {
        const pointer = take();
        if (isBytes(type)) return `memory.loadBytes(${pointer}, ${take()})`;
        return `${this.#loadListHelper(type.element)}(${pointer} >>> 0, ${take()} >>> 0)`;
      }
      case 'borrow':
        return this.#borrow(type.resource, take());
      case 'enum':
        return `caseName(${this.#names(type)}, ${take()})`;
      case 'flags':
        return `${take()} & ${2 ** type.names.length - 1}`;
      case 'record': {
        const fields = Object.entries(type.fields).map(
          ([field, fieldType]) => `${camelCase(field)}: ${this.lift(fieldType, flat)}`,
        );
        return `{ ${fields.join(', ')} }`;
      }
      case 'tuple':
        return `[${type.elements.map((element) => this.lift(element, flat)).join(', ')}]`;
      case 'option': {
        const discriminant = take();
        return `isSome(${discriminant}) ? ${this.lift(type.some, flat)} : undefined`;
      }
      case 'result':
      case 'variant': {
        const discriminant = take();
        const cores = flatten(type)
          .slice(1)
          .map(() => take());
        return `${this.#liftHelper(type)}(${[discriminant, ...cores].join(', ')})`;
      }
      case 'own':
        // The table holds objects of this kind only, put there by the lowers.
        return `handles.release(${take()}, ${this.kind(type.resource)}) as ${this.typeText(type)}`;
      case 'stream':
      case 'future':
        throw new Error(`a ${type.kind} does not occur in WASI 0.2`);
    }
  }

  #liftHelper(type: CaseType): string {
    return this.helper(`lift${identifier(type)}`, (name) => {
      const cores = flatten(type).slice(1);
      const names = cores.map((_, index) => `p${index}`);
      // Where another case needs 64 bits, this one gets its 32 in them.
      const narrowed = (payload: WitType): string[] =>
        flatten(payload).map((core, index) => {
          if (core === cores[index]) return `p${index}`;
          return `Number(BigInt.${core === 'i32' ? 'asIntN(32' : 'asUintN(64'}, p${index}))`;
        });
      const params = names.map(
        (core, index) => `${core}: ${cores[index] === 'i64' ? 'bigint' : 'number'}`,
      );
      return `  function ${name}(${['tag: number', ...params].join(', ')}): ${this.typeText(type)} {
${this.#switchCases(type, 'tag', (payload) => this.lift(payload, narrowed(payload)))}
  }`;
    });
  }

  /** The expression that loads a value from \`base + offset\`. */
  #load(type: WitType, base: string, offset: number): string {
    const position = at(base, offset);
    switch (type.kind) {
      case 'primitive':
        switch (type.name) {
          case 'bool':
            return `memory.view.getUint8(${position}) !== 0`;
          case 'u8':
            return `memory.view.getUint8(${position})`;
          case 'string':
            return `memory.loadString(${this.#words(base, offset)})`;
          default:
            return `memory.view.get${accessors[type.name]}(${position}, true)`;
        }
      case 'alias':
        return this.#load(type.type, base, offset);
      case 'list':
        return isBytes(type)
          ? `memory.loadBytes(${this.#words(base, offset)})`
          : `${this.#loadListHelper(type.element)}(${this.#words(base, offset)})`;
      case 'borrow':
        return this.#borrow(type.resource, `memory.view.getInt32(${position}, true)`);
      case 'enum':
        return `caseName(${this.#names(type)}, memory.view.getUint8(${position}))`;
      case 'record': {
        const starts = offsets(Object.values(type.fields));
        const fields = Object.entries(type.fields).map(
          ([field, fieldType], index) =>
            `${camelCase(field)}: ${this.#load(fieldType, base, offset + (starts[index] ?? 0))}`,
        );
        return `{ ${fields.join(', ')} }`;
      }
      case 'tuple': {
        const starts = offsets(type.elements);
        return `[${type.elements
          .map((element, index) => this.#load(element, base, offset + (starts[index] ?? 0)))
          .join(', ')}]`;
      }
      case 'option':
        return `isSome(memory.view.getUint8(${position})) ? ${this.#load(type.some, base, offset + payloadOffset(type))} : undefined`;
      case 'variant':
        return `${this.#loadHelper(type)}(${position})`;
      case 'count':
      case 'flags':
      case 'result':
      case 'own':
      case 'stream':
      case 'future':
        throw new Error(`a ${type.kind} inside a list parameter does not occur`);
    }
  }

  #loadHelper(type: Extract<WitType, { kind: 'variant' }>): string {
    return this.helper(`load${pascalCase(type.name)}`, (name) => {
      return `  function ${name}(at: number): ${this.typeText(type)} {
${this.#switchCases(type, 'memory.view.getUint8(at)', (payload) => this.#load(payload, 'at', payloadOffset(type)))}
  }`;
    });
  }

  #loadListHelper(element: WitType): string {
    return this.helper(`load${identifier(element)}List`, (name) => {
      const { size, alignment } = layout(element);
      const text = this.typeText(element);
      return `  function ${name}(pointer: number, length: number): Array<${text}> {
    memory.check(pointer, ${alignment}, length * ${size});
    // With its length given at once: a server polls a thousand connections again and again.
    const items = new Array<${text}>(length);
    for (let index = 0, at = pointer; index < length; index++, at += ${size}) {
      items[index] = ${this.#load(element, 'at', 0)};
    }
    return items;
  }`;
    });
  }

  #switchCases(
    type: CaseType,
    discriminant: string,
    payloadText: (payload: WitType) => string,
  ): string {
    const tags = cases(type).map(([tag]) => tag);
    const names = this.#table(`tagsOf${identifier(type)}`, JSON.stringify(tags));
    return [
      `    switch (caseName(${names}, ${discriminant})) {`,
      ...cases(type).flatMap(([tag, payload]) => [
        `      case '${tag}':`,
        payload === undefined
          ? `        return { tag: '${tag}' };`
          : `        return { tag: '${tag}', val: ${payloadText(payload)} };`,
      ]),
      `    }`,
    ].join('\n');
  }

  #borrow(resource: string, handle: string): string {
    const text = this.typeText({ kind: 'borrow', resource });
    // The table holds objects of this kind only, put there by the lowers.
    return `handles.get(${handle}, ${this.kind(resource)}) as ${text}`;
  }

  #words(base: string, offset: number): string {
    return `memory.view.getUint32(${at(base, offset)}, true), memory.view.getUint32(${at(base, offset + 4)}, true)`;
  }

  #names(type: Extract<WitType, { kind: 'enum' }>): string {
    return this.#table(`${camelCase(type.name)}Names`, JSON.stringify(type.cases));
  }

  #indices(type: Extract<WitType, { kind: 'enum' }>): string {
    const indices = Object.fromEntries(type.cases.map((name, index) => [name, index]));
    return this.#table(`${camelCase(type.name)}Indices`, JSON.stringify(indices));
  }

  #table(name: string, text: string): string {
    return this.helper(name, () => `  const ${name} = ${text} as const;`);
  }

  kind(resource: string): number {
    const kind = this.#kinds.indexOf(resource);
    if (kind === -1) throw new Error(`resource ${resource} is not defined`);
    return kind;
  }

  #temporary(name: string): string {
    return `${name}${this.#temporaries++}`;
  }
}

/** A type as part of a name: `result<_, error-code>` → `ResultErrorCode`. */
function identifier(type: WitType): string {
  return pascalCase(witType(type).replace(/[^a-z0-9]+/gi, '-'));
}

/** An address as the code has it. */
export function at(base: string, offset: number): string {
  return offset === 0 ? base : `${base} + ${offset}`;
}
