import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wordOf } from '../../../builder/go/flags.ts';
import { divideArguments } from './arguments.ts';

for (const [words, expected] of Object.entries({
  'run -tags a --publish 1:2 a.go b.go c --sim': '-tags=a|a.go b.go|c --sim|run --publish=1:2',
  'test -own 1 -run --sim -v': '-run=--sim -v||-own 1|',
  'test ./... --timeout 1s -tags a -args -tags b': '-timeout=1s -tags=a|./...|-args -tags b|',
  'test -json --json a --sim .': '-json|.||sim --json=a --test',
  'test --sim --jobs 2 --keep-going': '|||sim --jobs=2 --keep-going --test',
  'test -test.v -test.short ./...': '-test.v -test.short|./...||',
  'test -c --pure-sqlite a': '-c -pure-sqlite|a||',
  'test . -noprofile -showflags -v': '-v|.|-noprofile -showflags|',
  'vet -c 2 -printf.funcs Log -printf ./...': '-c=2 -printf.funcs=Log -printf|./...||',
  'build --sim -o a': '-o=a|||sim',
})) {
  test(`go ${words} is divided into flags, packages, other words and a runner`, () => {
    const { flags, packages, others, runner } = divideArguments(words.split(' '), {});
    const parts = [flags.map(wordOf), packages, others, runner];
    assert.equal(parts.map((part) => part.join(' ')).join('|'), expected);
  });
}
