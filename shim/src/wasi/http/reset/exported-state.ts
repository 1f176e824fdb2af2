/** Rewrites a core module so that the host can reach all of its state. */
import {
  componentSections,
  skipCoreImportType,
  unlessMalformed,
  type Reader,
} from '../../../abi/component.ts';
import { externalKind } from '../../../abi/module-builder.ts';
import { withExports } from '../../../abi/start-function.ts';
import { encodeSection, name, section, unsigned } from '../../../abi/wasm-encoder.ts';
import { changesOnlyMemoriesAndGlobals, skipExpression, skipType } from './instructions.ts';

/** The prefix of the added exports, and the name of the custom section that marks such a module. */
export const STATE = 'backtab:state';

/** The value types that JavaScript can read and write without a loss. */
const integerTypes = [0x7f, 0x7e];

/** The pages of a memory of 4 GiB. */
const ALL_PAGES = 65536;

/**
 * Exports the memories and mutable globals that a module defines, and marks it.
 *
 * @returns the module as it is if it has other state, or is malformed
 */
export function withExportedState(bytes: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
  return unlessMalformed(() => exportState(bytes)) ?? bytes;
}

function exportState(bytes: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
  const exports = stateOf(bytes)?.map(([kind, index], number) => [
    ...name(`${STATE}-${number}`),
    ...[kind, ...unsigned(index)],
  ]);
  if (exports === undefined) return bytes;
  return withExports(bytes, exports, { append: encodeSection(section.custom, name(STATE)) });
}

/** The kinds and indices of a module's state; undefined if it has any that cannot be restored. */
function stateOf(bytes: Uint8Array<ArrayBuffer>): [kind: number, index: number][] | undefined {
  const state: [number, number][] = [];
  const counts = new Map<number, number>();
  const next = (kind: number): number => {
    const index = counts.get(kind) ?? 0;
    counts.set(kind, index + 1);
    return index;
  };
  for (const { id, contents } of componentSections(bytes)) {
    if (id === section.code && !changesOnlyMemoriesAndGlobals(contents)) return undefined;
    if (id !== section.import && id !== section.memory && id !== section.global) continue;
    for (let count = contents.unsigned(); count > 0; count--) {
      if (id === section.import) {
        contents.name();
        contents.name();
        next(contents.peek());
        skipCoreImportType(contents);
      } else if (id === section.memory) {
        if (!isUnlimitedMemory(contents)) return undefined;
        state.push([externalKind.memory, next(externalKind.memory)]);
      } else {
        const type = contents.peek();
        skipType(contents);
        const isMutable = contents.byte() !== 0;
        const index = next(externalKind.global);
        if (!skipExpression(contents) || (isMutable && !integerTypes.includes(type)))
          return undefined;
        if (isMutable) state.push([externalKind.global, index]);
      }
    }
  }
  return state;
}

/** A memory cannot shrink, so one with a maximum would leave later requests less room to grow. */
function isUnlimitedMemory(type: Reader): boolean {
  const flags = type.byte();
  type.unsigned();
  return flags === 0 || (flags === 1 && type.unsigned() === ALL_PAGES);
}
