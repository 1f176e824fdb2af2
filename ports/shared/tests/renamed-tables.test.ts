/** The names by which `baseline` recognizes a database of `init`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renamedTables } from '../client/renamed-tables.ts';

function check(isPostgres: boolean, cases: Record<string, string>, isOnlyOwn = false): void {
  for (const [sql, expected] of Object.entries(cases)) {
    const tables = renamedTables([sql], isPostgres, isOnlyOwn);
    const names = tables.map(([name, schema]) => (schema ? `${schema}/${name}` : name));
    assert.equal(names.join(), expected, sql);
  }
}

test("PostgreSQL's renames are found in each form", () => {
  check(true, {
    'ALTER TABLE "a" RENAME TO "B"; alter table if exists only "B"\nrename to Total': 'B,total',
    'ALTER TABLE "s"."a" RENAME TO "x"";.--y"': 's/x";.--y',
    'ALTER TABLE public.a SET SCHEMA "s"; ALTER TABLE s . a RENAME TO é': 's/a,s/é',
    'CREATE TABLE s.a (); CREATE TABLE b (); ALTER SCHEMA "s" RENAME TO "t"': 't/a',
    "SELECT '\\'; DO $$ BEGIN ALTER /* ' */ TABLE a RENAME TO b; END $$": 'b',
    "SELECT $$it's$$; ALTER TABLE a RENAME TO b; SELECT $x$it's$x$": 'b',
    "/* /* */ it's */ ALTER TABLE ONLY (a) RENAME TO b; SELECT ''": 'b',
    'ALTER TABLE U&"a" RENAME TO U&"\\0062\\+000063\\\\"': 'bc\\',
    [`ALTER TABLE a RENAME TO u&"*0062" UESCAPE '*'`]: 'b',
    'ALTER TABLE a RENAME b TO c; ALTER TABLE a RENAME COLUMN "b" TO "c"': '',
    'ALTER TABLE a RENAME CONSTRAINT b TO c; ALTER INDEX a RENAME TO b': '',
    'ALTER TABLE a ADD rename text; ALTER TABLE a ADD "rename to b," int': '',
    "-- ALTER TABLE a RENAME TO b\nSELECT 'ALTER TABLE a RENAME TO b;'": '',
  });
});

test("MariaDB's renames are found in each form", () => {
  check(false, {
    'RENAME TABLE `a` TO `b``c`, d WAIT 1 TO other.E; RENAME TABLES IF EXISTS f TO g':
      'b`c,other/E,g',
    'ALTER TABLE other.a RENAME b; ALTER TABLE b ADD c int, RENAME AS `d`, ADD e int': 'b,d',
    'ALTER TABLE a RENAME = b; SELECT 1--1; ALTER TABLE b RENAME=c': 'b,c',
    '/*!50001 RENAME TABLE a TO b */; /*M! ALTER TABLE b RENAME c*/; /* RENAME TABLE c TO d */':
      'b,c',
    'ALTER TABLE a RENAME INDEX b TO c, RENAME COLUMN d TO e; RENAME USER a TO b, c TO d': '',
    "# RENAME TABLE a TO b\nSELECT '\\'; RENAME TABLE a TO b'": '',
  });
});

test('a name that the migrations only make room for counts', () => {
  check(true, {
    'CREATE TABLE "a" (); DROP TABLE IF EXISTS "b"; ALTER TABLE "a" RENAME TO "b"': 'b',
    'ALTER TABLE IF EXISTS b RENAME TO old; ALTER TABLE a RENAME TO b': 'old,b',
  });
});

test('a name that the migrations expect in the database shows nothing', () => {
  check(true, {
    'CREATE TABLE "new" (); DROP TABLE x, "public"."a"; ALTER TABLE "new" RENAME TO "a"': '',
    'ALTER TABLE a RENAME TO t; ALTER TABLE b RENAME TO a; ALTER TABLE t RENAME TO b': 't',
  });
  const own = 'ALTER TABLE IF EXISTS old RENAME TO a; CREATE TABLE b (); ALTER TABLE b RENAME TO c';
  const rebuilt = 'CREATE TABLE new (); DROP TABLE IF EXISTS a; ALTER TABLE new RENAME TO a';
  check(true, { [own]: 'c', [rebuilt]: '' }, true);
});
