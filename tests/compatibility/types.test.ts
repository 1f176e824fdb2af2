/** Code that was written for the types of a release compiles with today's, in every package. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { root } from '../support/sdk.ts';
import { currentDeclarations, releasedDeclarations, type EntryPoints } from './declarations.ts';
import { frozenReleases } from './releases.ts';
import { TypeBreaks } from './type-breaks.ts';

/**
 * A server package's own option takes precedence over one that a release adds for all servers, as
 * docs/reference/stability.md promises. These three came after 0.2.0, and only `any` can be both read and
 * redeclared. backtab's own packages give them their exact types, which were `any` in 0.4.0.
 */
const REPLACEABLE_OPTIONS = [
  /: (ServerOptions\.(shared|signal)|TestServerOptions\.variables) becomes any$/,
  /(?<!ServerOptions)\.(shared|signal) changes from any to /,
];

/**
 * The comparison pairs the branches of conditional types by position, so it cannot follow `Remote`, which
 * has gained a branch. tests/languages/interfaces/types.test.ts compiles programs against it instead.
 */
const CONDITIONAL_TYPES = /^backtab(\/node)?: (Remote\(|Passed\.)/;

const EXEMPT = [...REPLACEABLE_OPTIONS, CONDITIONAL_TYPES];

const directory = mkdtempSync(join(tmpdir(), 'backtab-types-'));
after(() => rmSync(directory, { recursive: true }));
symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));

const current = await currentDeclarations(join(directory, 'current'));
const released = new Map<string, EntryPoints>();
for (const [version, commit] of Object.entries(frozenReleases))
  released.set(version, await releasedDeclarations(commit, join(directory, version)));
const changed = await currentDeclarations(join(directory, 'changed'));
const options = join(directory, 'changed/shim/dist/types/server/options.d.ts');
writeFileSync(options, readFileSync(options, 'utf8').replace(' timeoutMs?:', ' timeoutMs:'));
const compiler = new TypeBreaks([current, changed, ...released.values()]);
after(() => compiler.close());

for (const [version, entryPoints] of released) {
  test(`today's types serve code written for ${version}`, () => {
    assert.ok(entryPoints.has('backtab/server') && entryPoints.has('@backtab/redis'));
    const breaks = compiler.between(entryPoints, current);
    assert.deepEqual(
      breaks.filter((each) => !EXEMPT.some((form) => form.test(each))),
      [],
    );
  });
}

test('a server package is compared with its own copy of backtab, also if the versions are equal', () => {
  const redis = new Map([...current].filter(([specifier]) => specifier === '@backtab/redis'));
  const breaks = compiler.between(redis, changed);
  assert.ok(breaks.includes('@backtab/redis: RedisOptions.timeoutMs becomes required'));
});
