/**
 * Reads the official `.wit` files, which come with jco. wasm-tools parses and resolves them and prints
 * their component type; this module turns that text into the model of `abi/wit.ts`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { componentEmbed, print } from '@bytecodealliance/jco-transpile/wasm-tools';
import type {
  PrimitiveName,
  WitFunction,
  WitInterface,
  WitPackages,
  WitType,
} from '../src/abi/wit.ts';

const witDirectory = join(
  import.meta.dirname,
  '../../node_modules/@bytecodealliance/jco/lib/wit/builtin',
);

/** The releases of one minor version differ only by additions, so the latest serves them all. */
const releases = {
  '0.2': {
    version: '0.2.12',
    packages: ['io', 'clocks', 'random', 'cli', 'filesystem', 'sockets', 'http'],
    http: ['outgoing-handler'],
  },
  '0.3': {
    version: '0.3.0',
    packages: ['clocks', 'random', 'cli', 'filesystem', 'sockets', 'http'],
    http: ['client', 'handler'],
  },
};

/** Returns every interface that a command or an HTTP handler can import, the unstable ones too. */
export async function readWit(minor: keyof typeof releases): Promise<WitPackages> {
  const { version, packages, http } = releases[minor];
  const nested = packages.map((name) => {
    const text = readFileSync(join(witDirectory, version, `wasi-${name}/package.wit`), 'utf8');
    return `${text.replace(/^(package \S+);/m, '$1 {')}\n}`;
  });
  const module = await componentEmbed({
    witSource: `package backtab:host;
      world host {
        include wasi:cli/imports@${version};
        ${http.map((name) => `import wasi:http/${name}@${version};`).join('\n')}
      }
      ${nested.join('\n')}`,
    binary: new Uint8Array([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]),
    features: { tag: 'all' },
  });
  const compiled = new WebAssembly.Module(new Uint8Array(module));
  const [section] = WebAssembly.Module.customSections(compiled, 'component-type');
  if (section === undefined) throw new Error('wasm-tools embedded no component type');
  const interfaces = readWorld(parseText(await print(new Uint8Array(section))));
  return Object.fromEntries(
    packages.map((name) => [
      name,
      interfaces.filter((wit) => wit.name.startsWith(`wasi:${name}/`)),
    ]),
  );
}

/** An S-expression. Strings have lost their quotes. */
type Expression = string | Expression[];

/** What an index of the type space stands for. */
type Definition = WitType | { readonly kind: 'resource'; readonly name: string } | Expression[];

function parseText(text: string): Expression[] {
  const open: Expression[][] = [[]];
  for (const [token] of text.matchAll(/\(;.*?;\)|"[^"]*"|[()]|[^\s()]+/g)) {
    if (token === '(') open.push([]);
    else if (token === ')') open.at(-2)?.push(open.pop() ?? []);
    else if (!token.startsWith('(;')) open.at(-1)?.push(token.replaceAll('"', ''));
  }
  return list(open[0]?.[0]);
}

function list(expression: Expression | undefined): Expression[] {
  if (!Array.isArray(expression)) throw new Error(`expected a list, not ${expression}`);
  return expression;
}

function word(expression: Expression | undefined): string {
  if (typeof expression !== 'string') throw new Error(`expected a word: ${String(expression)}`);
  return expression;
}

/** The declarations of the component type inside a component, or inside another such type. */
function innerComponent(outer: Expression[]): Expression[] {
  return list(list(outer.find((item) => item[0] === 'type'))[1]);
}

function readWorld(component: Expression[]): WitInterface[] {
  const types: (Definition | undefined)[] = [];
  const instances: InterfaceReader[] = [];
  for (const declaration of innerComponent(innerComponent(component)).slice(1)) {
    const [keyword, first, second, third] = list(declaration);
    if (keyword === 'type') {
      types.push(list(first));
    } else if (keyword === 'alias') {
      types.push(instances[Number(second)]?.exported.get(word(third)));
    } else {
      const instance = types[Number(list(list(second)[1])[1])];
      if (!Array.isArray(instance)) throw new Error(`${word(first)} is no interface`);
      instances.push(new InterfaceReader(word(first).replace(/@.*/, ''), instance, types));
    }
  }
  return instances.map((instance) => instance.result);
}

const primitiveNames: readonly PrimitiveName[] = [
  'bool',
  'u8',
  'u16',
  'u32',
  'u64',
  's32',
  's64',
  'string',
];

/** Reads the instance type of one interface. */
class InterfaceReader {
  readonly result: {
    name: string;
    types: WitType[];
    resources: Record<string, Record<string, WitFunction>>;
    functions: Record<string, WitFunction>;
  };
  /** The types that other interfaces can `use`. */
  readonly exported = new Map<string, Definition>();
  /** Definitions stay text until they are used, because only an export gives them their name. */
  readonly #types: (Definition | undefined)[] = [];
  readonly #used = new Set<Definition | undefined>();

  constructor(name: string, instance: Expression[], outer: readonly (Definition | undefined)[]) {
    this.result = { name, types: [], resources: {}, functions: {} };
    for (const declaration of instance.slice(1)) {
      const [keyword, first, second, third] = list(declaration);
      if (keyword === 'type') {
        this.#types.push([first ?? '']);
      } else if (keyword === 'alias') {
        this.#types.push(outer[Number(third)]);
        this.#used.add(outer[Number(third)]);
      } else if (list(second)[0] === 'func') {
        this.#addFunction(word(first), list(list(second)[1])[1]);
      } else {
        const type = this.#name(word(first), list(list(second)[1]));
        this.#types.push(type);
        this.exported.set(word(first), type);
      }
    }
  }

  /** The type that an export defines. */
  #name(name: string, [bound, index]: Expression[]): Definition {
    if (bound === 'sub') {
      this.result.resources[name] = {};
      return { kind: 'resource', name };
    }
    const target = this.#at(index);
    if (!Array.isArray(target) && (target.kind === 'resource' || this.#used.has(target))) {
      return target;
    }
    const type = this.#value(index, name);
    const isNamed = type.kind !== 'primitive' && 'name' in type && type.name === name;
    const named: WitType = isNamed ? type : { kind: 'alias', name, type };
    this.result.types.push(named);
    return named;
  }

  #addFunction(name: string, index: Expression | undefined): void {
    const type = this.#at(index);
    if (!Array.isArray(type)) throw new Error(`${name} is no function`);
    const parts = list(type[0]);
    const [, resource, method] = /^\[method\](.+)\.(.+)$/.exec(name) ?? [];
    const params = parts.filter((part) => part[0] === 'param').slice(method === undefined ? 0 : 1);
    const fn: WitFunction = {
      params: Object.fromEntries(params.map((part) => [word(part[1]), this.#value(part[2])])),
      result: this.#optional(parts.find((part) => part[0] === 'result')?.[1]),
      isAsync: parts.includes('async'),
      ...{ blocking: 'never', sink: false, children: 'none' },
    };
    const methods = this.result.resources[resource ?? ''];
    if (methods !== undefined && method !== undefined) methods[method] = fn;
    else this.result.functions[name] = fn;
  }

  #at(index: Expression | undefined): Definition {
    const type = this.#types[Number(word(index))];
    if (type === undefined) throw new Error(`${this.result.name} has no type ${word(index)}`);
    return type;
  }

  #optional(expression: Expression | undefined): WitType | undefined {
    return expression === undefined ? undefined : this.#value(expression);
  }

  /** @param name - what the type is called, if it is one of those that need a name */
  #value(expression: Expression | undefined, name = ''): WitType {
    if (typeof expression === 'string') {
      const primitive = primitiveNames.find((known) => known === expression);
      if (primitive !== undefined) return { kind: 'primitive', name: primitive };
      const type = this.#at(expression);
      if (Array.isArray(type)) return this.#value(type[0], name);
      if (type.kind === 'resource') throw new Error(`${type.name} is a resource, not a value`);
      return type;
    }
    const [head, ...rest] = list(expression);
    const kind = word(head);
    switch (kind) {
      case 'list':
        return { kind, element: this.#value(rest[0]) };
      case 'tuple':
        return { kind, elements: rest.map((element) => this.#value(element)) };
      case 'option':
        return { kind, some: this.#value(rest[0]) };
      case 'result': {
        const ok = rest.find((part) => typeof part === 'string');
        const err = rest.find((part) => Array.isArray(part))?.[1];
        return { kind, ok: this.#optional(ok), err: this.#optional(err) };
      }
      case 'record': {
        const fields = rest.map((field) => [word(field[1]), this.#value(field[2])] as const);
        return { kind, name, fields: Object.fromEntries(fields) };
      }
      case 'variant': {
        const cases = rest.map((each) => [word(each[1]), this.#optional(each[2])] as const);
        return { kind, name, cases: Object.fromEntries(cases) };
      }
      case 'enum':
        return { kind, name, cases: rest.map(word) };
      case 'flags':
        return { kind, name, names: rest.map(word) };
      case 'own':
      case 'borrow': {
        const resource = this.#at(rest[0]);
        if (!('name' in resource)) throw new Error(`${kind} of what is no resource`);
        return { kind, resource: resource.name };
      }
      case 'stream':
      case 'future':
        return { kind, element: this.#optional(rest[0]) };
      default:
        throw new Error(`WASI did not have types of kind ${kind} so far`);
    }
  }
}
