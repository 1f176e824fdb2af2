/** `backtab port`: its bookkeeping on recipes of the test's own, and in long runs every real port. */
import assert from 'node:assert/strict';
import { cpSync, globSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { isLong } from '../../tests/support/settings.ts';
import { root, run, runOk, runProgram, temporaryDirectory } from './support.ts';

/** A checkout with other recipes, whose source is already downloaded. */
function installation(t: TestContext, recipes: Record<string, string>) {
  const directory = temporaryDirectory(t);
  for (const path of [
    'backtab',
    'cli/launcher.mjs',
    'package.json',
    'package-lock.json',
    'ports/port.sh',
    'sdk/cross',
    'sdk/debian.sh',
    'sdk/fetch-debian-source.sh',
  ]) {
    cpSync(join(root, path), join(directory, path), { recursive: true });
  }
  const toolchain = join(directory, '.toolchain');
  mkdirSync(join(toolchain, 'sources/example'), { recursive: true });
  for (const name of ['bin', 'driver.conf']) {
    symlinkSync(join(root, '.toolchain', name), join(toolchain, name));
  }
  mkdirSync(join(directory, 'ports/recipes'));
  for (const [name, text] of Object.entries(recipes)) {
    writeFileSync(join(directory, `ports/recipes/${name}.sh`), `package=example\n${text}\n`);
  }
  const env = {
    XDG_CACHE_HOME: join(directory, 'cache'),
    BACKTAB_TOOLCHAIN: undefined,
    BACKTAB_PREFIX: undefined,
  };
  return {
    port: (...args: string[]) => run(join(directory, 'backtab'), ['port', ...args], { env }),
    headers: () => readdirSync(join(toolchain, 'prefix/include')),
  };
}

test('ports are built after their dependencies, once, and removed whole', async (t) => {
  const { port, headers } = installation(t, {
    base: 'build() { mkdir "$stage/include/base"; touch "$stage/include/base/a b.h"; }',
    top: 'depends=base; build() { cp "$prefix/include/base/a b.h" "$stage/include/top.h"; }',
  });
  assert.equal(
    (await port('add', 'top')).stderr,
    'backtab: building base\nbacktab: building top\n',
  );
  assert.deepEqual(headers(), ['base', 'top.h']);
  assert.equal((await port('add', 'top')).stderr, 'backtab: top is already installed\n');
  assert.match((await port('remove', 'base')).stderr, /the port top needs base/);
  await port('remove', 'top');
  assert.match((await port('list')).stdout, /^base +yes .*\ntop +no .*needs base/m);
  await port('remove', 'base');
  assert.deepEqual(headers(), []);
});

test('a port that fails installs nothing, and mistakes are explained', async (t) => {
  const { port, headers } = installation(t, {
    good: 'build() { touch "$stage/include/good.h"; }',
    broken: 'build() { touch "$stage/include/half.h"; echo the cause; false; true; }',
    demanding: 'tools=no-such-tool=its-package',
  });
  const failures = {
    'add broken': /the cause\nbacktab: the port broken could not be built/,
    'add good unknown': /there is no port "unknown"/,
    'add good demanding': /no-such-tool is not installed; .* its-package/,
    'add ../port': /there is no port/,
    'remove good': /good is not installed/,
    add: /name the ports/,
    install: /unknown command 'install'/,
  };
  for (const [args, message] of Object.entries(failures)) {
    const { status, stderr } = await port(...args.split(' '));
    assert.equal(status, 125, args);
    assert.match(stderr, message);
    assert.deepEqual(headers(), []);
  }
});

/** For each port: its flags for the compiler, its header, and statements that return true if it works. */
const probes: Record<string, readonly [flags: string, header: string, body: string]> = {
  boost: [
    '',
    'boost/crc.hpp',
    'boost::crc_32_type c; c.process_bytes("a", 1); return c() == 0xe8b7be43;',
  ],
  bzip2: [
    '-lbz2',
    'bzlib.h',
    'unsigned n = 99; return BZ2_bzBuffToBuffCompress(out, &n, in, 99, 1, 0, 0) == 0 && n < 99;',
  ],
  curl: [
    '`pkg-config --libs libcurl`',
    'curl/curl.h',
    'return curl_easy_init() && strstr(curl_version(), "OpenSSL");',
  ],
  expat: [
    '`pkg-config --libs expat`',
    'expat.h',
    'return XML_Parse(XML_ParserCreate(0), "<a/>", 4, 1) == XML_STATUS_OK;',
  ],
  glib: [
    '`pkg-config --cflags --libs gio-2.0`',
    'gio/gio.h',
    `GCancellable* c = g_cancellable_new();
     g_signal_connect(c, "cancelled", G_CALLBACK(+[] { out[0] = 1; }), 0);
     g_cancellable_cancel(c); return out[0] && g_regex_match_simple("a+b", "aab", {}, {});`,
  ],
  jansson: [
    '`pkg-config --libs jansson`',
    'jansson.h',
    'return json_array_size(json_loads("[1,2]", 0, 0)) == 2;',
  ],
  libev: [
    '-lev',
    'ev.h',
    'return ev_backend(EV_DEFAULT) == EVBACKEND_EPOLL && !ev_run(EV_DEFAULT, 0);',
  ],
  libevent: [
    '`pkg-config --libs libevent`',
    'event2/event.h',
    'return !strcmp(event_base_get_method(event_base_new()), "epoll");',
  ],
  libffi: [
    '`pkg-config --libs libffi`',
    'ffi.h',
    `ffi_type* members[] = {&ffi_type_sint8, &ffi_type_double, nullptr};
     ffi_type pair = {0, 0, FFI_TYPE_STRUCT, members}, *types[] = {&pair, &ffi_type_float};
     struct Pair { signed char a; double b; } p = {-1, 2}, r; float f = 3; void* values[] = {&p, &f};
     ffi_cif c; ffi_prep_cif(&c, FFI_DEFAULT_ABI, 2, &pair, types);
     ffi_call(&c, FFI_FN(+[](Pair q, float g) { q.b *= g; return q; }), &r, values);
     return r.a == -1 && r.b == 6 && p.b == 2;`,
  ],
  libsodium: [
    '`pkg-config --libs libsodium`',
    'sodium.h',
    'return sodium_init() == 0 && !crypto_hash_sha256(bytes, bytes, 0) && bytes[0] == 0xe3;',
  ],
  libuv: [
    '`pkg-config --libs libuv`',
    'uv.h',
    'uv_fs_t r; uv_fs_stat(uv_default_loop(), &r, "/", [](uv_fs_t*) {}); uv_run(r.loop, UV_RUN_DEFAULT); return S_ISDIR(r.statbuf.st_mode);',
  ],
  lz4: [
    '`pkg-config --libs liblz4`',
    'lz4.h',
    'return LZ4_decompress_safe(out, in, LZ4_compress_default(in, out, 99, 99), 99) == 99;',
  ],
  mbedtls: ['-lmbedcrypto', 'mbedtls/sha256.h', 'return mbedtls_sha256_self_test(0) == 0;'],
  openssl: [
    '`pkg-config --libs openssl`',
    'openssl/ssl.h',
    'return SSL_CTX_new(TLS_method()) && EVP_PKEY_Q_keygen(0, 0, "EC", "P-256");',
  ],
  pcre2: [
    '-DPCRE2_CODE_UNIT_WIDTH=8 `pkg-config --libs libpcre2-posix`',
    'pcre2posix.h',
    'regex_t r; return !regcomp(&r, "a\\\\d", 0) && !regexec(&r, "a1", 0, 0, 0);',
  ],
  rocksdb: [
    '`pkg-config --libs rocksdb`',
    'rocksdb/db.h',
    `rocksdb::DB* d; rocksdb::Options o; o.create_if_missing = true; std::string v;
     return rocksdb::DB::Open(o, "/db", &d).ok() && d->Put({}, "k", "v").ok() && d->Flush({}).ok() &&
       d->Get({}, "k", &v).ok() && v == "v" && d->Close().ok();`,
  ],
  sqlite: [
    '`pkg-config --libs sqlite3`',
    'sqlite3.h',
    'sqlite3* d; return !sqlite3_open("/db", &d) && !sqlite3_exec(d, "pragma journal_mode=wal; create table t(a)", 0, 0, 0);',
  ],
  xz: [
    '`pkg-config --libs liblzma`',
    'lzma.h',
    'size_t n = 0; return lzma_easy_buffer_encode(1, LZMA_CHECK_CRC32, 0, (uint8_t*)in, 99, bytes, &n, 99) == LZMA_OK;',
  ],
  zeromq: [
    '`pkg-config --libs libzmq`',
    'zmq.h',
    `void *c = zmq_ctx_new(), *a = zmq_socket(c, ZMQ_PAIR), *b = zmq_socket(c, ZMQ_PAIR);
     zmq_bind(a, "tcp://127.0.0.1:5555"); zmq_connect(b, "tcp://127.0.0.1:5555");
     return zmq_has("curve") && zmq_send(b, in, 9, 0) == 9 && zmq_recv(a, out, 99, 0) == 9;`,
  ],
  zlib: [
    '`pkg-config --libs zlib`',
    'zlib.h',
    'uLong n = 99; return compress(bytes, &n, (Bytef*)in, 99) == Z_OK && n < 99;',
  ],
  zstd: [
    '`pkg-config --libs libzstd`',
    'zstd.h',
    'return ZSTD_decompress(in, 99, out, ZSTD_compress(out, 99, in, 99, 1)) == 99;',
  ],
};

const names = globSync(join(root, 'ports/recipes/*.sh')).map((path) => basename(path, '.sh'));

test('every port has a probe', () => {
  assert.deepEqual(Object.keys(probes), names.toSorted());
});

for (const [name, [flags, header, body]] of isLong() ? Object.entries(probes) : []) {
  test(`the port ${name} builds and works`, async (t) => {
    const cwd = temporaryDirectory(t);
    const env = { BACKTAB_PREFIX: process.env['BACKTAB_PREFIX'] ?? join(cwd, 'prefix') };
    const backtab = (...args: string[]) => runOk(join(root, 'backtab'), args, { cwd, env });
    await backtab('port', 'add', name);
    writeFileSync(
      join(cwd, 'probe.cc'),
      `#include <string.h>
#include <${header}>
static char in[99], out[99];
static unsigned char bytes[99];
static bool Works() { ${body} }
int main() { return Works() ? 0 : 1; }
`,
    );
    writeFileSync(join(cwd, 'Makefile'), `all:\n\t$(CXX) probe.cc ${flags} -o probe.wasm\n`);
    await backtab('make');
    const { outcome, stderr } = await runProgram(join(cwd, 'probe.wasm'));
    assert.deepEqual(outcome, { kind: 'exit', status: 0 }, stderr);
  });
}
