/** Where the statements of a migration end. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { statementsOf } from '../client/postgres-tokens.ts';

test('a semicolon in a quote, a comment, a rule or a body ends no statement', () => {
  const statements = [
    String.raw`SELECT ';''\', E'\';', ";""", a$b$, $1`,
    "DO $x$ BEGIN PERFORM $$it's;$$; END $x$",
    'CREATE RULE r AS ON INSERT TO t DO (NOTIFY a; NOTIFY b)',
    'CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END',
    'END',
  ];
  const text = statements.join("; -- it's;\n/* /* ; */ ; */ ;");
  assert.deepEqual(statementsOf(text), statements);
});
