/** Plain dumps that lack their end, as the option `init`. */
import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { ServerProject } from '../../../release/servers/packed.ts';
import { linesOf } from '../../../tests/support/mistakes.ts';
import { checkDumpEnd } from '../../postgres/dump-end.ts';
import { commandsOf } from '../../postgres/psql-commands.ts';
import { SEARCHED_BYTES } from '../../shared/lines.ts';
import { unnamedPlace } from '../../shared/places.ts';
import type * as Postgres from '../server.ts';

const project = new ServerProject();
after(() => project[Symbol.dispose]());
const { start } = await project.load<typeof Postgres>('postgres-18');

const CLOSING = '-- PostgreSQL database dump complete';

const source = await start();
await source.query(String.raw`CREATE TABLE "no;tes" (body text PRIMARY KEY);
  CREATE FUNCTION f() RETURNS text LANGUAGE sql AS $x$ SELECT '$$;' /* ; */; $x$;
  INSERT INTO "no;tes" VALUES ('é😀;'), (E'it''s;\n\\.\n'), ('${CLOSING}'), (E';\n${CLOSING}\n')`);
const [copies, inserts] = [
  Buffer.from(await source.pgDump()).toString(),
  Buffer.from(await source.pgDump(['--inserts'])).toString(),
];
await source.stop();

const cluster = `--\n-- PostgreSQL database cluster dump\n--\n\nCREATE ROLE a;\n\\connect postgres\n${copies}--\n-- PostgreSQL database cluster dump complete\n--\n`;

let files = 0;

/** Returns a function that says what `init` does with a script, without a server. */
function checker(t: TestContext): (script: string | Buffer) => string {
  const warnings = linesOf(t, 'warn');
  return (script) => {
    const [bytes, count] = [Buffer.from(script), warnings.length];
    try {
      checkDumpEnd(
        { place: unnamedPlace(`${files++}`, () => Promise.resolve(bytes)), bytes },
        'it',
      );
    } catch (error) {
      assert.match(String(error), /is a dump that ends inside/);
      return 'refuses';
    }
    return warnings.length > count ? 'warns' : 'loads';
  };
}

/** The ranges of the statements, found by pg_dump's layout: an empty line follows each, or the next row. */
function statementsIn(dump: string): [number, number][] {
  const form =
    /^COPY [^]*?^\\\.(?=\r?$)|^INSERT [^]*?'\);|^CREATE FUNCTION [^]*?\$_\$;|^[A-Z][^]*?;(?=\r?$)|^\\.*\r?\n|^-(?=-)/gm;
  const offset = (index: number): number => Buffer.byteLength(dump.slice(0, index));
  return Array.from(dump.matchAll(form), ({ 0: all, index }) => [
    offset(index),
    offset(index + all.length) + +(all === '-'),
  ]);
}

for (const [name, dump] of Object.entries({
  COPY: copies,
  '--inserts': inserts,
  pg_dumpall: cluster,
  'CRLF and a byte order mark': `\ufeff${copies.replaceAll('\n', '\r\n')}`,
})) {
  test(`every cut of a dump is noticed, with ${name}`, (t) => {
    const check = checker(t);
    const [bytes, statements] = [Buffer.from(dump), statementsIn(dump)];
    const [titled, closed] = [bytes.indexOf(' dump') + 5, bytes.lastIndexOf('complete') + 8];
    for (let end = bytes.indexOf('P') + 1; end <= bytes.length; end++) {
      const isInside = end > titled && statements.some(([from, to]) => from < end && end < to);
      const cut = bytes.subarray(0, end);
      const isRefused = isInside && !/\\unrestrict \w+$/.test(cut.toString());
      const expected = end >= closed ? 'loads' : isRefused ? 'refuses' : 'warns';
      assert.equal(check(cut), expected, JSON.stringify(cut.subarray(-60).toString()));
    }
  });
}

test('SQL around a dump, and without one, needs no last semicolon', (t) => {
  const check = checker(t);
  const open = copies.slice(0, copies.lastIndexOf(CLOSING));
  for (const script of [
    '',
    'SELECT 1',
    `${copies}SELECT 1`,
    `SELECT 1;${copies}${inserts}SELECT 1`,
  ])
    assert.equal(check(script), 'loads');
  assert.equal(check(`SELECT $$\n${open}$$`), 'loads');
  assert.equal(check(`${open}\n${inserts}SELECT 1`), 'warns');
  assert.equal(check(`${inserts}${copies.slice(0, copies.indexOf('é'))}`), 'refuses');
});

test('a dump that is too long for a string is checked to its end', (t) => {
  const check = checker(t);
  const lines = Buffer.alloc(SEARCHED_BYTES, `${'x'.repeat(9999)}\n`);
  for (const dump of [copies, inserts]) {
    const at = dump.indexOf('é');
    const upTo = (end: number): Buffer =>
      Buffer.concat([Buffer.from(dump.slice(0, at)), lines, Buffer.from(dump.slice(at, end))]);
    assert.equal(check(upTo(at + 1)), 'refuses');
    assert.equal(check(upTo(dump.lastIndexOf(CLOSING))), 'warns');
    assert.equal(check(upTo(dump.length)), 'loads');
  }
});

test('an edited dump that has its closing block loads', async () => {
  for (const edit of [
    String.raw`SET standard_conforming_strings = off; SET escape_string_warning = off;
      INSERT INTO public."no;tes" VALUES ('a\'b');`,
    'COPY public."no;tes" /* a 5" disk; */ FROM stdin;\n$a$\n\\.',
  ]) {
    const init = copies.replace(/^--\n-- .* complete\n--\n\n\\/m, (block) => `${edit}\n${block}`);
    await using server = await start({ init });
    assert.equal((await server.query('TABLE "no;tes"')).rowCount, 5);
  }
});

test('a quote in a comment of COPY does not turn its data into commands', () => {
  assert.deepEqual([...commandsOf('COPY t /* 5" */ FROM stdin;\n\\N\n\\.\n')], []);
});

test('init refuses a cut dump in each of its forms', async () => {
  const cut = copies.slice(0, copies.indexOf('é'));
  for (const [init, message] of [
    [new File([cut], 'a.sql'), /init: a\.sql is a dump that ends inside the data of a COPY/],
    [gzipSync(cut), /init: it is a dump that ends inside the data/],
    [gzipSync(copies).subarray(0, -20), /cannot load the option init/],
    [Buffer.from(`\ufeff${cut}`, 'utf16le'), /ends inside the data/],
    [{ '1.sql': '\\ir a.psql', 'a.psql': cut }, /a\.psql is a dump that ends inside/],
    [inserts.slice(0, inserts.indexOf(' PRIMARY KEY')), /ends inside a statement/],
  ] as const)
    await assert.rejects(start({ init }), message);
});

test('init loads a dump that only lacks its closing comment, and warns', async (t) => {
  const warnings = linesOf(t, 'warn');
  const init = new File([copies.slice(0, copies.lastIndexOf(CLOSING) + 9)], 'a.sql');
  await using server = await start({ init });
  assert.equal((await server.query('TABLE "no;tes"')).rowCount, 4);
  assert.match(warnings.join('\n'), /^backtab: a\.sql .* without its closing line .*$/);
});
