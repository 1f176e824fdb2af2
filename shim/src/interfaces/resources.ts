/** The resources that a page and its program hold of each other. */
import type { Value } from '../abi/canonical.ts';
import type { HandleType, InterfacesDescription, PostCall } from '../wasi/interfaces/calls.ts';
import { Mismatch, type Receiver, type Sender } from './values.ts';

/** One of the program's resources. */
interface Held {
  readonly resource: number;
  readonly value: number;
}

/** Safari lacks the symbol. jco falls back to the same one. */
const DISPOSE = (Symbol as { dispose?: symbol }).dispose ?? Symbol.for('dispose');

/** Both tables of one node. */
export class Resources implements Receiver {
  /** The program's resources that JavaScript has neither disposed of nor given back. */
  readonly held = new WeakMap<object, Held>();
  /** The page's objects that the program has, by their numbers. */
  readonly given = new Map<number, { readonly object: object; readonly isOwned: boolean }>();
  /** The number of the last of those. */
  lastNumber = 0;
  readonly #classes = new Map<number, { readonly name: string; readonly prototype: object }>();
  readonly #forgotten: FinalizationRegistry<Held>;

  constructor(classes: InterfacesDescription['classes'], post: PostCall) {
    const drop = (held: Held): void => post({ type: 'drop', ...held });
    this.#forgotten = new FinalizationRegistry(drop);
    const release = (object: object): Held | undefined => this.release(object);
    function dispose(this: object): void {
      const held = release(this);
      if (held !== undefined) drop(held);
    }
    for (const { resource, key: name } of classes) {
      const prototype = Object.defineProperty({}, DISPOSE, { value: dispose, writable: true });
      if (!this.#classes.has(resource)) this.#classes.set(resource, { name, prototype });
    }
  }

  /** What the objects of one of the program's resource types inherit from. */
  prototypeOf(resource: number): object {
    return this.#classes.get(resource)?.prototype ?? {};
  }

  nameOf(resource: number): string {
    return this.#classes.get(resource)?.name ?? 'resource';
  }

  objectOf({ kind, resource, isProgramResource }: HandleType, value: number): unknown {
    if (!isProgramResource) {
      const given = this.given.get(value);
      if (kind === 'own') this.given.delete(value);
      return given?.object;
    }
    // cast: it is an object.
    const object = Object.create(this.prototypeOf(resource)) as object;
    const held = { resource, value };
    this.held.set(object, held);
    this.#forgotten.register(object, held, held);
    return object;
  }

  /** Ends the page's ownership of one of the program's resources. */
  release(object: object): Held | undefined {
    const held = this.held.get(object);
    this.held.delete(object);
    if (held !== undefined) this.#forgotten.unregister(held);
    return held;
  }

  /** Disposes of an object that the program has dropped, or had at its end. */
  dropped(value: number): void {
    const given = this.given.get(value);
    this.given.delete(value);
    if (given?.isOwned !== true) return;
    try {
      const dispose: unknown = Reflect.get(given.object, DISPOSE);
      if (typeof dispose === 'function') dispose.call(given.object);
    } catch (error) {
      console.error('backtab: disposing of a resource that the program has dropped failed:', error);
    }
  }
}

/** The resources in one message. None changes hands before `commit`, since a later value may be wrong. */
export class Outgoing implements Sender {
  readonly transfer: Transferable[] = [];
  readonly #resources: Resources;
  #passed: Map<object, HandleType['kind']> | undefined;
  readonly #given: [number, { object: object; isOwned: boolean }][] = [];

  constructor(resources: Resources) {
    this.#resources = resources;
  }

  handleOf({ kind, resource, isProgramResource }: HandleType, given: unknown): Value {
    // cast: `Object` leaves only objects as they are.
    const object = Object(given) as object;
    if (!isProgramResource) {
      if (object !== given || 'then' in object) throw new Mismatch("a resource's object", given);
      const value = ++this.#resources.lastNumber;
      this.#given.push([value, { object, isOwned: kind === 'own' }]);
      return { value };
    }
    const held = this.#resources.held.get(object);
    const name = this.#resources.nameOf(resource);
    if (held?.resource !== resource)
      throw new Mismatch(`a ${name} of this node that was not disposed of or given away`, given);
    const earlier = (this.#passed ??= new Map()).get(object) as HandleType['kind'] | undefined;
    if (earlier !== undefined && (earlier === 'own' || kind === 'own'))
      throw new Mismatch(`another ${name} than the one that this call gives away`, given);
    this.#passed.set(object, kind);
    return { value: held.value };
  }

  commit(): void {
    for (const [value, given] of this.#given) this.#resources.given.set(value, given);
    for (const [object, kind] of this.#passed ?? []) {
      if (kind === 'own') this.#resources.release(object);
    }
  }

  /** Takes back the objects that were lent for a call. */
  endLoans(): void {
    for (const [value, { isOwned }] of this.#given) {
      if (!isOwned) this.#resources.given.delete(value);
    }
  }
}
