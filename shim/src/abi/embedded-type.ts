import { componentSections, readOutline, unlessMalformed } from './component.ts';
import type { StringEncoding } from './link.ts';
import { readType } from './read-types.ts';

/** The custom sections in which compilers leave a module's component type, and what it says of strings. */
const TYPE_SECTION = /^component-type/;
const ENCODING_SECTION = 'wit-component-encoding';

/** The id of a component's type section. */
const TYPES = 7;

/** How a core module that has yet to become a component has its strings, by the type it carries. */
export function embeddedEncoding(module: Uint8Array<ArrayBuffer>): StringEncoding {
  for (const type of customSections(module, (name) => TYPE_SECTION.test(name))) {
    if (readOutline(type)?.kind !== 'component') continue;
    for (const [, encoding] of customSections(type, (name) => name === ENCODING_SECTION)) {
      if (encoding === 1) return 'utf16';
      if (encoding === 2) return 'latin1+utf16';
    }
  }
  return 'utf8';
}

/** The names of the functions and interfaces that the world in such a section exports. */
export function worldExports(type: Uint8Array<ArrayBuffer>): string[] {
  const malformed = (): never => {
    throw new RangeError('the section has no world');
  };
  const scope = { outer: undefined, types: [], exportedType: malformed };
  const read = (): string[] => {
    for (const { id, contents } of componentSections(type)) {
      if (id !== TYPES) continue;
      // The first type is a component type, whose first declaration is the world's type.
      contents.count();
      if (contents.byte() !== 0x41 || contents.count() === 0 || contents.byte() !== 0x01) break;
      const world = readType(contents, scope, malformed);
      return world.kind === 'component' ? [...world.exports.keys()] : [];
    }
    return [];
  };
  return unlessMalformed(read) ?? [];
}

function* customSections(
  binary: Uint8Array<ArrayBuffer>,
  isWanted: (name: string) => boolean,
): Generator<Uint8Array<ArrayBuffer>> {
  for (const { id, contents } of componentSections(binary)) {
    if (id === 0 && isWanted(contents.name())) yield contents.rest();
  }
}
