/** Commands for WASI 0.3 in the text format. */
import { assemble, returning, type Part } from '../../../abi/async/testing/parts.ts';

/**
 * Assembles a command that blocks by `waitable-set.wait`, as programs of wasi-libc do.
 *
 * @param body - the instructions of `run`, which leave 0 for success or 1
 */
export function command(body: string, rest: Partial<Part> = {}): Promise<Uint8Array<ArrayBuffer>> {
  return assemble({
    ...rest,
    code: `${rest.code ?? ''} (func (export "run") (result i32) ${body})`,
    exports: `(func $run async (result (result)) (canon lift (core func $main "run")))
      (instance $run (export "run" (func $run)))
      (export "wasi:cli/run@0.3.0" (instance $run))`,
  });
}

/** The imports `$read-via-stream` and `$write-via-stream`, of standard input and output. */
export const stdio: Required<Pick<Part, 'declarations' | 'functions'>> = {
  declarations: `
    (import "wasi:cli/types@0.3.0" (instance $types
      (type $code (enum "io" "illegal-byte-sequence" "pipe"))
      (export "error-code" (type (eq $code)))))
    (alias export $types "error-code" (type $code))
    (type $ending (future (result (error $code))))
    (import "wasi:cli/stdin@0.3.0" (instance $stdin
      (export "read-via-stream" (func (result (tuple $bytes $ending))))))
    (import "wasi:cli/stdout@0.3.0" (instance $stdout
      (export "write-via-stream" (func (param "data" $bytes) (result $ending)))))`,
  functions: {
    'read-via-stream': ['lower (func $stdin "read-via-stream") MEMORY', '(param i32)'],
    'write-via-stream': ['lower (func $stdout "write-via-stream")', returning(1)],
    'read-ending': ['future.read $ending MEMORY', returning(2)],
  },
};

/** Copies standard input to standard output through its own memory. It fails if writing does. */
export function cat(): Promise<Uint8Array<ArrayBuffer>> {
  return command(
    `(local $input i32) (local $written i32) (local $at i32) (local $end i32) (local $outcome i32)
    (call $read-via-stream (i32.const 16))
    (local.set $input (i32.load (i32.const 16)))
    (call $keep-ends (call $stream.new))
    (local.set $written (call $write-via-stream (global.get $readable)))
    (block $done
      (loop $reading
        (local.set $outcome (call $finish (local.get $input)
          (call $stream.read (local.get $input) (local.tee $at (i32.const 64)) (i32.const 100000))))
        (br_if $done (i32.and (local.get $outcome) (i32.const 1)))
        (local.set $end (i32.add (local.get $at) (call $handle-of (local.get $outcome))))
        (loop $writing
          (local.set $outcome (call $finish (global.get $writable)
            (call $stream.write (global.get $writable) (local.get $at)
              (i32.sub (local.get $end) (local.get $at)))))
          (br_if $done (i32.and (local.get $outcome) (i32.const 1)))
          (local.set $at (i32.add (local.get $at) (call $handle-of (local.get $outcome))))
          (br_if $writing (i32.lt_u (local.get $at) (local.get $end))))
        (br $reading)))
    (call $stream.drop-writable (global.get $writable))
    (drop (call $read-ending (local.get $written) (i32.const 16)))
    (i32.load8_u (i32.const 16))`,
    {
      ...stdio,
      code: `(func $finish (param $end i32) (param $outcome i32) (result i32)
        (if (result i32) (i32.eq (local.get $outcome) (i32.const -1))
          (then (call $await (local.get $end))) (else (local.get $outcome))))`,
    },
  );
}
