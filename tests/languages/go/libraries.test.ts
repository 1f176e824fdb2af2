/** `backtab go` with libraries that have assembly or C. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { debian, GoProject, scratchModule } from './support.ts';

const caller = (path: string): string =>
  `package main\nimport "${path}"\nfunc main() { println(lib.F()) }`;
const assembly = 'TEXT ·f(SB), $0-8\n\tMOV A0, ret+0(FP)\n\tRET\n';
const wrapper = 'package lib\nfunc F() int { return f() }\n';
const declaration = 'package lib\nfunc f() int\n';
const withC = 'package lib\nimport "C"\nfunc f() int { return 1 }';

test('common libraries compute what they do natively', () => {
  const project = new GoProject('tests/languages/go/libraries', { ...debian, CGO_ENABLED: '0' });
  assert.equal(project.go('run .'), project.nativeGo('run .'));
});

test('a fallback without a tag is used in the module cache and in vendor, also after an edit', (context) => {
  const fallback = (digits: string): string =>
    `//go:build !riscv64\npackage lib\nimport "strconv"\nfunc f() int { n, _ := strconv.Atoi("${digits}"); return n }`;
  const source = '../example.com/lib@v1.0.0';
  const project = scratchModule(context, {
    'go.mod': 'module example\ngo 1.26\nrequire example.com/lib v1.0.0',
    'main.go': caller('example.com/lib'),
    [`${source}/lib.go`]: wrapper,
    [`${source}/f.go`]: fallback('7'),
    [`${source}/f_riscv64.go`]: declaration,
    [`${source}/f_riscv64.s`]: assembly,
  });
  project.serve('example.com/lib', 'v1.0.0');
  project.go('mod tidy');
  assert.equal(project.go('run .'), '7\n');
  project.go('mod vendor');
  project.go('clean -modcache');
  assert.equal(project.go('run .'), '7\n');
  assert.equal(project.write({ 'vendor/example.com/lib/f.go': fallback('8') }).go('run .'), '8\n');
});

for (const [what, status, files] of [
  ['no file', 125, { 'lib/f_amd64.go': declaration, 'lib/f_amd64.s': assembly }],
  [
    'no function',
    1,
    { 'lib/a.go': wrapper, 'lib/f_amd64.go': declaration, 'lib/f_amd64.s': assembly },
  ],
  ['no body', 1, { 'lib/a.go': wrapper, 'lib/f.go': declaration, 'lib/f_amd64.s': assembly }],
  [
    "RISC-V's body",
    1,
    { 'lib/a.go': wrapper, 'lib/f.go': declaration, 'lib/f_riscv64.s': assembly },
  ],
  [
    'a body without a constraint',
    1,
    { 'lib/a.go': wrapper, 'lib/f.go': declaration, 'lib/f.s': assembly },
  ],
] as const) {
  test(`a library in assembly that leaves ${what} gets a remedy`, (context) => {
    const project = scratchModule(context, { 'main.go': caller('example/lib'), ...files });
    assert.match(project.go('build', status), /^backtab: example\/lib has only assembly.*; use/m);
  });
}

test('a misspelled name is not blamed on assembly', (context) => {
  const project = scratchModule(context, { 'a.go': wrapper, 'g_amd64.s': '' });
  assert.doesNotMatch(project.go('build', 1), /assembly/);
});

test('cgo gets a remedy, unless there is a fallback', (context) => {
  const project = scratchModule(context, { 'main.go': caller('example/lib'), 'lib/c.go': withC });
  assert.match(project.go('build', 125), /^backtab: example\/lib needs cgo.*; use .*\n$/);
  assert.match(project.go('build lib/c.go', 1), / c\.go .* needs cgo/);
  assert.match(project.write({ 'lib/a.go': wrapper }).go('build', 1), /example\/lib .* needs cgo/);
  project.write({ 'lib/f.go': '//go:build !cgo\npackage lib\nfunc f() int { return 2 }' });
  assert.equal(project.go('run .'), '2\n');
});

test('a fallback that only fails gets a warning', (context) => {
  const stub = '//go:build !cgo\npackage lib\nfunc f() int { panic("lib requires cgo") }';
  const project = scratchModule(context, { 'c.go': withC, 'stub.go': stub });
  assert.match(project.go('build'), /^backtab: warning: example .* needs cgo.*; use/);
});
