/** Finds the stubs that the toolchain puts in place of calls that cannot work. They trap when they run. */
import { readFileSync } from 'node:fs';
import { componentSections, readOutline } from '../../shim/src/abi/component.ts';
import { CoreModule } from '../../shim/src/abi/core-module.ts';
import { section } from '../../shim/src/abi/wasm-encoder.ts';

/**
 * The names of the stubs for a wrong or missing prototype, a wrong cast and an ignored undefined symbol. The
 * driver keeps them in a stripped program. Undefined weak functions have stubs too, but callers test for those.
 */
const STUB = /^signature_mismatch:|^__unprototyped\.|_bitcast_invalid(\.\d+)?$|^undefined_stub$/;

function stubsIn(binary: Uint8Array<ArrayBuffer>): string[] {
  const kind = readOutline(binary)?.kind;
  if (kind === undefined) return [];
  if (kind === 'component') {
    // A program with processes is in a custom section.
    return [...componentSections(binary)].flatMap(({ id, contents }) => {
      if (id === section.custom) contents.name();
      return stubsIn(contents.rest());
    });
  }
  const names = (new CoreModule(binary).functionNames() ?? []).map(([, name]) => name);
  return names.filter((name) => STUB.test(name));
}

/** @throws Error if one of these files is a program with such a stub */
export function checkCalls(paths: readonly string[]): void {
  for (const path of paths) {
    const stubs = stubsIn(readFileSync(path));
    if (stubs.length === 0) continue;
    throw new Error(
      `${path} has calls that trap (${stubs.join(', ')}); link each with a definition of the type that it expects`,
    );
  }
}
