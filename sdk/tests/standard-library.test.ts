/** What the C and C++ libraries have beyond musl and libc++, and what the guide says they lack. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { spawn } from 'backtab';
import {
  driverFor,
  drivers,
  programs,
  root,
  run,
  runOk,
  runProgram,
  temporaryDirectory,
} from '../../tests/support/sdk.ts';

const strict = ['-Wall', '-Wextra', '-pedantic', '-Werror'];
const syntaxOnly = ['-fsyntax-only', '-xc++', '-'];

async function compile(t: TestContext, compiler: string, name: string, flags: string[]) {
  const output = join(temporaryDirectory(t), 'program');
  await runOk(compiler, [join(programs, 'library', name), ...flags, '-o', output]);
  return output;
}

async function assertSameAsNative(t: TestContext, name: string, flags: string[]): Promise<void> {
  const gcc = name.endsWith('.c') ? 'gcc' : 'g++';
  const native = await compile(t, gcc, name, ['-D_GLIBCXX_USE_TBB_PAR_BACKEND=0']);
  const { stdout } = await runProgram(await compile(t, driverFor(name), name, flags));
  assert.equal(stdout, (await runOk(native, [])).stdout);
}

test('iconv treats missing characters as glibc does', (t) =>
  assertSameAsNative(t, 'iconv.c', ['--no-component']));

for (const flags of [[], ['-std=c++23', '-fexperimental-library']]) {
  test(`parallel algorithms give g++'s results [${flags.join(' ')}]`, (t) =>
    assertSameAsNative(t, 'parallel.cc', [...strict, ...flags, '-ltbb']));

  test(`time zones and osyncstream work [${flags.join(' ')}]`, async (t) => {
    const program = await compile(t, drivers.cxx, 'zones.cc', ['-std=c++20', ...strict, ...flags]);
    const directory = temporaryDirectory(t);
    const output = async (env = {}): Promise<string> => {
      const node = spawn({ program, env, mounts: { '/': { directory } } });
      const [stdout, { status }] = await Promise.all([text(node.stdout), node.exited]);
      assert.equal(status, 0);
      return stdout;
    };
    assert.equal(
      await output(),
      `Etc/UTC
1975-07-01 01:00:00 CET
2024-07-01 02:00:00 CEST
2100-07-01 02:00:00 CEST
skipped
unknown
2016-12-31 23:59:60
2017-01-01 00:00:37
1
first
second
third
fourth
`,
    );
    for (const TZ of [':Asia/Tokyo', 'Japan', '/usr/share/zoneinfo/Asia/Tokyo'])
      assert.match(await output({ TZ }), /^Asia\/Tokyo\n/);

    await t.test("the disk's files take precedence", async () => {
      const zones = join(directory, 'usr/share/zoneinfo');
      for (const path of [zones, join(directory, 'etc')]) mkdirSync(path, { recursive: true });
      const database = '# version 1\nZ Own 5 - OWN\nL Own Europe/Berlin\nL Own US/Eastern\n';
      writeFileSync(join(zones, 'tzdata.zi'), database);
      writeFileSync(join(zones, 'Own'), '');
      symlinkSync('../usr/share/zoneinfo/Own', join(directory, 'etc/localtime'));
      assert.match(await output(), /^Own\n1975-07-01 05:00:00 OWN\n/);
    });
  });
}

test('<bits/stdc++.h> compiles in every standard', async () => {
  const stdin = '#include <bits/stdc++.h>\nstd::vector<int> v(std::__gcd(4, 6), std::__lg(9));\n';
  for (const flags of ['98', '11', '14', '17', '20 -fno-rtti -fno-exceptions', '23', '26'])
    await runOk(drivers.cxx, [...`-std=c++${flags}`.split(' '), ...strict, ...syntaxOnly], {
      stdin,
    });
});

test("<numeric> has __gcd, and a program's own clock_cast has precedence", async () => {
  const stdin = `#include <chrono>
    #include <numeric>
    using namespace std::chrono;
    template <class To, class From, class Unit>
    constexpr auto clock_cast(const time_point<From, Unit>&) { return std::__gcd(4U, 6U); }
    static_assert(clock_cast<system_clock>(sys_days()) == 2);`;
  await runOk(drivers.cxx, ['-std=c++20', ...syntaxOnly], { stdin });
});

const signedShuffle = [
  'struct Signed { using result_type = int; int operator()();',
  'static constexpr int min() { return 0; } static constexpr int max() { return 99; } };',
  'void f(int* p) { std::shuffle(p, p + 2, Signed{}); }',
].join(' ');

test('std::wcout prints ? for a character that its locale lacks', async (t) => {
  const program = join(temporaryDirectory(t), 'program.wasm');
  const stdin = `#include <iostream>
    int main() {
      std::wcout << L"a\\u00e9b" << std::flush;
      if (!std::wcout) return 1;
      std::wcout.imbue(std::locale("C.UTF-8"));
      std::wcout << L" c\\u00e9d";
    }`;
  await runOk(drivers.cxx, ['-xc++', '-', '-o', program], { stdin });
  assert.equal((await runProgram(program)).stdout, 'a?b céd');
});

test("the guide's table lists only what g++ has and this library lacks", async () => {
  const guide = readFileSync(join(root, 'docs/guide/languages.md'), 'utf8');
  const version = parseInt((await runOk('g++', ['-dumpversion'])).stdout);
  const uses = [...guide.matchAll(/^\| (?!.*wcout)(.*) \| (\d\d) \|/gm)].flatMap(
    ([, cell = '', since]) =>
      Array.from(cell.matchAll(/`(.*?)`/g), ([, name = '']) => {
        let line = name.endsWith('>') ? `static_assert(sizeof(${name}) > 0);` : `using ${name};`;
        if (name.startsWith('<')) line = `\n#if !__has_include(${name})\n#error ${name}\n#endif`;
        if (name === 'std::shuffle') line = signedShuffle;
        return { name, line, isInGcc: Number(since) <= version };
      }),
  );
  assert(uses.length > 15);
  const check = (compiler: string, flag: string, chosen: typeof uses) => {
    const lines = chosen.map(({ name, line }) => `#line 1 "${name}"\n${line}\n`);
    const stdin = `#include <bits/stdc++.h>\n${lines.join('')}`;
    return run(compiler, ['-std=c++2b', flag, ...syntaxOnly], { stdin });
  };
  const native = await check(
    'g++',
    '-w',
    uses.filter(({ isInGcc }) => isInGcc),
  );
  assert.equal(native.stderr, '');
  const { stderr } = await check(drivers.cxx, '-ferror-limit=0', uses);
  for (const { name } of uses) assert(`\n${stderr}`.includes(`\n${name}:`), `${name} exists`);
  const major = /libc\+\+ (\d+)/.exec(guide)?.[1] ?? '';
  assert(readFileSync(join(root, '.toolchain/versions'), 'utf8').includes(`libc++: ${major}.`));
});
