/** The import modules of preview 1, and what to tell the owner of a program that imports anything else. */
import type { CoreImport } from '../abi/component.ts';

/** The module that preview 1 programs import from. */
export const PREVIEW_1 = 'wasi_snapshot_preview1';

/** The key of preview 1's proc_exit among the lowers. */
export const PROC_EXIT = `${PREVIEW_1}#proc_exit`;

/** The module of the version before it. */
export const UNSTABLE = 'wasi_unstable';

/** Whether an import module is one of those two. */
export function isPreview1(module: string): boolean {
  return module === PREVIEW_1 || module === UNSTABLE;
}

/** Imports that tell which toolchain or host a program was built for, and the remedy for each. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [/^(go|gojs)\./, "which belongs to Go's JavaScript host; build it with GOOS=wasip1"],
  [
    /^(wbg|__wbindgen\w*|\.\/\S*_bg\.js)\./,
    "which belongs to wasm-bindgen's JavaScript; build it for wasm32-wasip2",
  ],
  [
    /^(env\.(_*emscripten_|__syscall_|invoke_[vifdj]+$)|a\.)/,
    "which belongs to Emscripten's JavaScript; compile it with backtab cc or c++",
  ],
  [
    /^(wasi\.thread[-_]spawn|env\.memory)$/,
    'which is for threads with shared memory; build it for a target without them, or with backtab cc or c++, which have threads',
  ],
  [/^wasix_/, 'which belongs to WASIX; build it for wasm32-wasip2, or with backtab cc or c++'],
  [
    /^wasi_(snapshot_preview1|unstable)\.sock_/,
    "which is another host's extension of preview 1; build it for wasm32-wasip2, which has sockets",
  ],
  [
    /^wasi_(snapshot_preview1|unstable)\./,
    'which preview 1 does not have; rebuild it without that import',
  ],
];

/** The sentence that refuses a core module for one of its imports. */
export function explainImport(module: string, name: string): string {
  const imported = `${module}.${name}`;
  const [, remedy = 'which is not part of WASI; link the library that defines it'] =
    remedies.find(([pattern]) => pattern.test(imported)) ?? [];
  return `the program imports ${imported}, ${remedy}`;
}

/** The imports of a core module that no version of WASI has. */
export function foreignImports(imports: readonly CoreImport[]): CoreImport[] {
  return imports.filter(({ module }) => !isPreview1(module) && !module.startsWith('wasi:'));
}

/** The import that best tells which other toolchain or host a core module was built for, if any does. */
export function tellingImport(foreign: readonly CoreImport[]): CoreImport | undefined {
  return remedies
    .map(([pattern]) => foreign.find(({ module, name }) => pattern.test(`${module}.${name}`)))
    .find((found) => found !== undefined);
}
