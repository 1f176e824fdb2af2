/** Dumps of mariadb-dump that lack their end, as the option `init`. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { linesOf } from '../../../tests/support/mistakes.ts';
import { unnamedPlace } from '../../shared/places.ts';
import { DumpEnd } from '../dump-end.ts';
import { statementsOf } from '../statements.ts';
import { nativeProgram } from './native.ts';
import { loadPackage, runNative, valuesOf } from './testing.ts';

const { start } = await loadPackage();
const program = await nativeProgram('mariadb-dump');
const source = await start({
  init: String.raw`CREATE TABLE t (a text) ENGINE = Aria;
    INSERT INTO t VALUES ('é😀;'), ('it''s\\'), ('\n-- Dump completed');
    CREATE DEFINER = root@localhost TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET NEW.a = NEW.a`,
});
const dumpWith = (...args: string[]): string =>
  runNative(program, source, '--host=127.0.0.1', ...args, 'test').toString();
const [usual, bare, compact] = [dumpWith(), dumpWith('--skip-comments'), dumpWith('--compact')];
await source.stop();

let files = 0;

/** Returns a function that says what `init` does with a script, without a server. */
function checker(t: TestContext): (script: string | Buffer) => string {
  const warnings = linesOf(t, 'warn');
  return (script) => {
    const [bytes, count] = [Buffer.from(script), warnings.length];
    const place = unnamedPlace(`${files++}`, () => Promise.resolve(bytes));
    const observer = new DumpEnd({ place, bytes });
    try {
      Array.from(statementsOf(bytes, { escapingQuotes: `'"` }, { observer }));
    } catch {
      return 'refuses';
    }
    observer.finish();
    return warnings.length > count ? 'warns' : 'loads';
  };
}

test('every cut of a dump is noticed', (t) => {
  const check = checker(t);
  for (const [dump, opening, closing] of [
    [usual, '-- MariaDB dump 1', '-- Dump completed'],
    [usual.replace('MariaDB dump', 'MySQL dump').replaceAll('\n', '\r\n'), 'dump 1', 'completed'],
    [bare, "ON_ZERO' */;", '40101 SET SQL_MODE=@OLD_SQL_MODE */'],
  ] as const) {
    const bytes = Buffer.from(dump);
    const closed = bytes.lastIndexOf(closing) + closing.length;
    for (let end = bytes.indexOf(opening) + opening.length; end <= closed; end++) {
      const cut = bytes.subarray(0, end);
      const [outcome, text] = [check(cut), cut.toString()];
      assert.equal(outcome === 'loads', end === closed, text.slice(-60));
      if (/INSERT INTO `t`(?![^]*completed'\);)/.test(text)) assert.equal(outcome, 'refuses');
      if (end < closed && text.endsWith('UNLOCK TABLES;')) assert.equal(outcome, 'warns');
    }
  }
});

test('SQL after a dump needs no last semicolon', (t) => {
  const check = checker(t);
  for (const dump of ['', usual, bare, compact, usual + compact + bare])
    for (const rest of ['', 'INSERT INTO `t` VALUES (1)', "INSERT INTO t VALUES ('a'),('b')"])
      assert.equal(check(dump + rest), 'loads');
});

test('a script that may be complete only gets a warning without its last semicolon', (t) => {
  const check = checker(t);
  const insert = "INSERT INTO `t` VALUES ('a'),('b')";
  for (const before of [
    usual.slice(0, usual.lastIndexOf('-- Dump completed')),
    "/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='' */;\n",
    compact.slice(compact.indexOf('/*!40101 SET @saved_cs_client')),
  ])
    assert.equal(check(before + insert), 'warns');
});

test('init refuses a dump that ends after a row, and warns of one without its closing comment', async (t) => {
  for (const dump of [usual, bare, compact]) {
    const init = new File([dump.slice(0, dump.indexOf(",\n('\\n"))], 'a.sql');
    await assert.rejects(start({ init }), /a\.sql: it is a dump that ends inside a statement/);
  }
  const warnings = linesOf(t, 'warn');
  const open = new File([usual.slice(0, usual.lastIndexOf('-- Dump completed'))], 'a.sql');
  await using server = await start({ init: [bare, open] });
  assert.equal(await valuesOf(server, 'SELECT count(*) FROM t'), '3');
  assert.match(warnings.join('\n'), /^backtab: a\.sql .* without its closing line .*$/);
});
