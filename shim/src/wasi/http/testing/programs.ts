/** Handlers in the text format, for tests. The first letter of a request's path chooses what they do. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { componentEmbed, componentNew, parse } from '@bytecodealliance/jco-transpile/wasm-tools';

const witDirectory = join(
  import.meta.dirname,
  '../../../../../node_modules/@bytecodealliance/jco/lib/wit/builtin',
);

/** Makes a component of a module whose `VERSION` stands for the release of WASI. */
async function component(
  version: string,
  world: string,
  module: string,
): Promise<Uint8Array<ArrayBuffer>> {
  const packages = readdirSync(join(witDirectory, version)).map((name) => {
    const text = readFileSync(join(witDirectory, version, name, 'package.wit'), 'utf8');
    return `${text.replace(/^(package \S+);/m, '$1 {')}\n}`;
  });
  const witSource = `package test:handler; world handler { ${world} } ${packages.join('\n')}`;
  const embedded = await componentEmbed({
    binary: await parse(module.replaceAll('VERSION', version)),
    witSource: witSource.replaceAll('VERSION', version),
  });
  return new Uint8Array(await componentNew(embedded, []));
}

/** Imports functions by their short names. Each parameter is `i` for i32 or `I` for i64. */
function imports(from: string, functions: Record<string, [name: string, type: string]>): string {
  const types = (letters = ''): string =>
    letters.replace(/./g, (c) => (c === 'i' ? ' i32' : ' i64'));
  return Object.entries(functions)
    .map(([id, [name, type]]) => {
      const [params, result] = type.split(':');
      return `(import "${from}@VERSION" "${name}" (func $${id} (param${types(params)}) (result${types(result)})))`;
    })
    .join('\n');
}

const ALLOCATOR = `
  (global $next (mut i32) (i32.const 1024))
  (func (export "cabi_realloc") (param i32 i32 i32 i32) (result i32)
    (global.get $next)
    (global.set $next (i32.add (global.get $next) (i32.and (i32.add (local.get 3) (i32.const 7)) (i32.const -8)))))`;

/** Runs instructions if the path's first letter is this one. */
const on = (letter: string, code: string): string =>
  `(if (i32.eq (local.get $letter) (i32.const ${letter.charCodeAt(0)})) (then ${code}))`;

/**
 * A handler for wasi:http 0.2. It answers `/` with four digits: how often its constructor has run, and
 * how many requests it has counted in a global, in its data, and in memory that it has grown.
 *
 * `/echo` copies the request's body, `/proxy` that of `http://backend/`; `/trap`, `/quit` and `/nothing`
 * give no response; `/unfinished` traps in the middle of one; `/forever` never returns.
 *
 * @param definitions - more parts of its module
 * @param trap - the instructions of `/trap`
 */
export function handler(
  definitions = '',
  trap = '(unreachable)',
): Promise<Uint8Array<ArrayBuffer>> {
  const count = (address: number): string =>
    `(i32.store8 (i32.const ${address}) (i32.add (i32.load8_u (i32.const ${address})) (i32.const 1)))`;
  return component(
    '0.2.12',
    'include wasi:http/proxy@VERSION; import wasi:cli/exit@VERSION;',
    `(module
    ${imports('wasi:http/types', {
      fields: ['[constructor]fields', ':i'],
      response: ['[constructor]outgoing-response', 'i:i'],
      body: ['[method]outgoing-response.body', 'ii'],
      write: ['[method]outgoing-body.write', 'ii'],
      finish: ['[static]outgoing-body.finish', 'iiii'],
      set: ['[static]response-outparam.set', 'iiiiIiiii'],
      path: ['[method]incoming-request.path-with-query', 'ii'],
      consume: ['[method]incoming-request.consume', 'ii'],
      stream: ['[method]incoming-body.stream', 'ii'],
      request: ['[constructor]outgoing-request', 'i:i'],
      authority: ['[method]outgoing-request.set-authority', 'iiii:i'],
      subscribe: ['[method]future-incoming-response.subscribe', 'i:i'],
      get: ['[method]future-incoming-response.get', 'ii'],
      'consume-response': ['[method]incoming-response.consume', 'ii'],
    })}
    ${imports('wasi:http/outgoing-handler', { send: ['handle', 'iiii'] })}
    ${imports('wasi:io/streams', {
      print: ['[method]output-stream.blocking-write-and-flush', 'iiii'],
      splice: ['[method]output-stream.blocking-splice', 'iiIi'],
      drop: ['[resource-drop]output-stream', 'i'],
    })}
    ${imports('wasi:io/poll', { block: ['[method]pollable.block', 'i'] })}
    ${imports('wasi:clocks/monotonic-clock', { sleep: ['subscribe-duration', 'I:i'] })}
    ${imports('wasi:cli/exit', { exit: ['exit', 'i'] })}
    (memory (export "memory") 1)
    (data (i32.const 100) "0000\\nbackend")
    (global $requests (mut i32) (i32.const 48))
    ${ALLOCATOR}
    ${definitions}
    (func $result (result i32) (i32.load (i32.const 4)))
    (func (export "_initialize") ${count(100)})
    (func (export "wasi:http/incoming-handler@VERSION#handle") (param $request i32) (param $out i32)
      (local $letter i32) (local $it i32) (local $body i32) (local $input i32) (local $output i32)
      (call $path (local.get $request) (i32.const 0))
      (local.set $letter (i32.load8_u offset=1 (call $result)))
      ${on('t', trap)}
      ${on('q', '(call $exit (i32.const 1))')}
      ${on('n', '(return)')}
      ${on('f', '(call $block (call $sleep (i64.const -1)))')}
      ${on(
        'e',
        `(call $consume (local.get $request) (i32.const 0))
        (call $stream (call $result) (i32.const 0))
        (local.set $input (call $result))`,
      )}
      ${on(
        'p',
        `(local.set $it (call $request (call $fields)))
        (drop (call $authority (local.get $it) (i32.const 1) (i32.const 105) (i32.const 7)))
        (call $send (local.get $it) (i32.const 0) (i32.const 0) (i32.const 0))
        (call $block (call $subscribe (local.tee $it (i32.load (i32.const 8)))))
        (call $get (local.get $it) (i32.const 0))
        (if (i32.load8_u (i32.const 16)) (then (return)))
        (call $consume-response (i32.load (i32.const 24)) (i32.const 0))
        (call $stream (call $result) (i32.const 0))
        (local.set $input (call $result))`,
      )}
      (call $body (local.tee $it (call $response (call $fields))) (i32.const 0))
      (call $write (local.tee $body (call $result)) (i32.const 0))
      (local.set $output (call $result))
      (call $set (local.get $out) (i32.const 0) (local.get $it)
        (i32.const 0) (i64.const 0) (i32.const 0) (i32.const 0) (i32.const 0) (i32.const 0))
      (if (local.get $input)
        (then (loop $copying
          (call $splice (local.get $output) (local.get $input) (i64.const -1) (i32.const 0))
          (br_if $copying (i32.eqz (i32.load8_u (i32.const 0))))))
        (else
          (drop (memory.grow (i32.const 1)))
          (global.set $requests (i32.add (global.get $requests) (i32.const 1)))
          (i32.store8 (i32.const 101) (global.get $requests))
          ${count(102)} ${count(70000)}
          (i32.store8 (i32.const 103) (i32.add (i32.load8_u (i32.const 70000)) (i32.const 48)))
          (call $print (local.get $output) (i32.const 100) (i32.const 5) (i32.const 0))))
      ${on('u', '(unreachable)')}
      (call $drop (local.get $output))
      (call $finish (local.get $body) (i32.const 0) (i32.const 0) (i32.const 0))))`,
  );
}

/**
 * A service for wasi:http 0.3. It answers with the request's body and trailers. `/proxy` forwards the
 * request to the authority and path instead, and `/trap` traps. It also traps unless it is fresh.
 */
export function service(authority = 'backend', path = '/'): Promise<Uint8Array<ArrayBuffer>> {
  return component(
    '0.3.0',
    'include wasi:http/service@VERSION;',
    `(module
    ${imports('wasi:http/types', {
      fields: ['[constructor]fields', ':i'],
      path: ['[method]request.get-path-with-query', 'ii'],
      authority: ['[method]request.set-authority', 'iiii:i'],
      'set-path': ['[method]request.set-path-with-query', 'iiii:i'],
      future: ['[future-new-0][static]request.consume-body', ':I'],
      consume: ['[static]request.consume-body', 'iii'],
      response: ['[static]response.new', 'iiiii'],
    })}
    ${imports('wasi:http/client', { send: ['send', 'ii'] })}
    (memory (export "memory") 1)
    (data (i32.const 200) "${authority}") (data (i32.const 300) "${path}")
    ${ALLOCATOR}
    (func (export "wasi:http/handler@VERSION#handle") (param $request i32) (result i32)
      (local $letter i32)
      (if (i32.load (i32.const 0)) (then (unreachable)))
      (call $path (local.get $request) (i32.const 0))
      (local.set $letter (i32.load8_u offset=1 (i32.load (i32.const 4))))
      ${on('t', '(unreachable)')}
      ${on(
        'p',
        `(drop (call $authority (local.get $request) (i32.const 1) (i32.const 200) (i32.const ${authority.length})))
        (drop (call $set-path (local.get $request) (i32.const 1) (i32.const 300) (i32.const ${path.length})))
        (call $send (local.get $request) (i32.const 32))
        (return (i32.const 32))`,
      )}
      (call $consume (local.get $request) (i32.wrap_i64 (call $future)) (i32.const 16))
      (call $response (call $fields) (i32.const 1) (i32.load (i32.const 16)) (i32.load (i32.const 20)) (i32.const 40))
      (i32.const 32)))`,
  );
}

/** A service for wasi:http 0.3 that sends each request on as it is, to the server that it names. */
export function proxy(): Promise<Uint8Array<ArrayBuffer>> {
  return component(
    '0.3.0',
    'include wasi:http/service@VERSION;',
    `(module
    ${imports('wasi:http/client', { send: ['send', 'ii'] })}
    (memory (export "memory") 1)
    ${ALLOCATOR}
    (func (export "wasi:http/handler@VERSION#handle") (param $request i32) (result i32)
      (call $send (local.get $request) (i32.const 32))
      (i32.const 32)))`,
  );
}

/**
 * A service for wasi:http 0.3 that connects to port 7 of an IPv4 address, and leaves it to the host to
 * echo what arrives there. It then answers with the request's body, or traps for `/trap`.
 */
export function piper(address: readonly number[]): Promise<Uint8Array<ArrayBuffer>> {
  const constants = (values: readonly number[]): string =>
    values.map((value) => `(i32.const ${value})`).join(' ');
  return component(
    '0.3.0',
    'include wasi:http/service@VERSION; import wasi:sockets/types@VERSION;',
    `(module
    ${imports('wasi:http/types', {
      fields: ['[constructor]fields', ':i'],
      path: ['[method]request.get-path-with-query', 'ii'],
      future: ['[future-new-0][static]request.consume-body', ':I'],
      consume: ['[static]request.consume-body', 'iii'],
      response: ['[static]response.new', 'iiiii'],
    })}
    ${imports('wasi:sockets/types', {
      create: ['[static]tcp-socket.create', 'ii'],
      connect: ['[method]tcp-socket.connect', 'i'.repeat(14)],
      receive: ['[method]tcp-socket.receive', 'ii'],
      send: ['[method]tcp-socket.send', 'ii:i'],
    })}
    (memory (export "memory") 1)
    ${ALLOCATOR}
    (func (export "wasi:http/handler@VERSION#handle") (param $request i32) (result i32)
      (local $letter i32) (local $socket i32)
      (call $create (i32.const 0) (i32.const 0))
      (call $connect (local.tee $socket (i32.load (i32.const 4)))
        ${constants([0, 7, ...address, 0, 0, 0, 0, 0, 0])} (i32.const 0))
      (call $receive (local.get $socket) (i32.const 0))
      (drop (call $send (local.get $socket) (i32.load (i32.const 0))))
      (call $path (local.get $request) (i32.const 0))
      (local.set $letter (i32.load8_u offset=1 (i32.load (i32.const 4))))
      ${on('t', '(unreachable)')}
      (call $consume (local.get $request) (i32.wrap_i64 (call $future)) (i32.const 16))
      (call $response (call $fields) (i32.const 1) (i32.load (i32.const 16)) (i32.load (i32.const 20)) (i32.const 40))
      (i32.const 32)))`,
  );
}
