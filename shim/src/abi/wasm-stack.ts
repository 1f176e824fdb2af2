/** The name of wasm functions of ours that programs run in. */
export const OWN_FRAME = 'backtab:frame';

/** A frame of a wasm function. */
export interface WasmFrame {
  /** Empty if the program has no names. */
  readonly name: string;
  readonly index: number;
  /** The offset of the instruction in the core module. JavaScriptCore reports none. */
  readonly offset: number | undefined;
}

/**
 * The frames of wasm functions in an error's stack, innermost first.
 *
 * Frames of JavaScript are left out, and those of functions that backtab adds, such as
 * {@link OWN_FRAME}: they are the same for every program and tell its author nothing.
 *
 * @param stack - an error's `stack` as V8, SpiderMonkey or JavaScriptCore write it.
 */
export function wasmFrames(stack: string): WasmFrame[] {
  const added = /(^|\.)(backtab(:|_stack_)\w+|backtab_terminate|__wrap__ZSt9terminatev)$/;
  return allWasmFrames(stack).filter(({ name }) => !added.test(name));
}

/** The same with the frames of functions that backtab adds. */
export function allWasmFrames(stack: string): WasmFrame[] {
  return stack.split('\n').flatMap((line) => {
    const place = /wasm-function\[(\d+)\](?::(0x[0-9a-f]+))?/.exec(line);
    if (place === null) return [];
    const name = functionName(line);
    const [, index, offset] = place;
    return [{ name, index: Number(index), offset: offset ? Number(offset) : undefined }];
  });
}

/** A frame as a line that is the same in every engine: `    at NAME (wasm-function[INDEX]:0xOFFSET)`. */
export function formatFrame({ name, index, offset }: WasmFrame): string {
  const where = `wasm-function[${index}]${offset === undefined ? '' : `:0x${offset.toString(16)}`}`;
  return name === '' ? `    at ${where}` : `    at ${name} (${where})`;
}

function functionName(line: string): string {
  // V8: `    at NAME (wasm://…)`, where the name may hold parentheses, or `    at wasm://…`.
  // A module that was compiled from a response has the URL of that.
  const v8 = /^\s+at (?:async )?(.*) \((?:wasm|https?):\/\//.exec(line);
  if (v8 !== null) return v8[1] ?? '';
  if (/^\s+at /.test(line)) return '';
  // SpiderMonkey: `NAME@URL line N > WebAssembly.compile:wasm-function[…`.
  const spiderMonkey = /^(?:async\*)?(.*?)@[^@]*:wasm-function\[/.exec(line);
  return spiderMonkey?.[1] ?? '';
}
