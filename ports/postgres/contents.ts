/** Tests what is built into a package of PostgreSQL. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type * as Postgres from './server.ts';
import { ServerProject } from '../../release/servers/testing.ts';
import { native } from '../testing.ts';

/** Writes a certificate for 127.0.0.1 and its key, and returns their paths. */
function certify(directory: string): [certificate: string, key: string] {
  const [certificate, key] = [join(directory, 'server.crt'), join(directory, 'server.key')];
  const options = '-x509 -nodes -newkey rsa:2048 -subj /CN=127.0.0.1'.split(' ');
  execFileSync('openssl', ['req', ...options, '-out', certificate, '-keyout', key], {
    stdio: 'pipe',
  });
  return [certificate, key];
}

/** Each query, with the answer of a server on Debian in the locale en_US.utf8. */
const ANSWERS = {
  "lower('ÉMILE'), upper('straße'), 'Émile' ILIKE 'émile'": 'émile|STRAßE|t',
  "array(SELECT unnest('{b,A,z,a,B,é,a-c,ab,a b}'::text[]) ORDER BY 1)":
    '{a,A,"a b",ab,a-c,b,B,é,z}',
  "'ä' < 'z', 'ä' < 'z' COLLATE \"sv-x-icu\", 'B' < 'a' COLLATE \"C\"": 't|f|t',
  "xpath('/a/text()', '<a>x</a>'), left(encode(digest('a', 'sha256'), 'hex'), 8)": '{x}|ca978112',
  "uuid_generate_v5(uuid_ns_dns(), 'www.example.com')": '2ed6657d-e927-568b-95e1-2665a8aea6a2',
  "'[1,2]'::vector <-> '[4,6]', 'É'::citext = 'é', unaccent('é')": '5|t|e',
};

/** Declares the tests for the package of this port. */
export function testContents(port: string): void {
  test(`what @backtab/${port} includes`, async (t) => {
    using project = new ServerProject();
    const { start } = await project.load<typeof Postgres>(port);
    const [certificate, key] = certify(project.directory);
    // The later versions have this locale by default.
    await using server = await start(port === 'postgres' ? { locale: 'en_US.utf8' } : {});
    const query = async (input: string): Promise<string> =>
      (await server.psql(['-qAt'], { input })).trim();

    await t.test('every extension can be created', async () => {
      const count = await query(`SELECT format('CREATE EXTENSION IF NOT EXISTS %I CASCADE', name)
        FROM pg_available_extensions \\gexec
        SELECT count(*) FROM pg_extension`);
      assert.ok(Number(count) >= 46, count);
    });

    await t.test('queries have the answers that they have on Debian', async () => {
      for (const [columns, row] of Object.entries(ANSWERS))
        assert.equal(await query(`SELECT ${columns}`), row, columns);
    });

    await t.test('a column is compressed with lz4', async () => {
      const method = await query(`CREATE TABLE pages (body text COMPRESSION lz4);
        INSERT INTO pages VALUES (repeat('x', 100000));
        SELECT pg_column_compression(body) FROM pages`);
      assert.equal(method, 'lz4');
    });

    await t.test('a locale sorts as its language does, or is refused', async () => {
      const collate = (locale: string): Promise<string> =>
        query(`BEGIN; CREATE COLLATION own (locale = '${locale}'); SELECT 'ä' < 'z' COLLATE own`);
      assert.deepEqual([await collate('de_DE.UTF-8'), await collate('sv_SE.UTF-8')], ['t', 'f']);
      for (const locale of ['xx_YY.UTF-8', 'de_DE.ISO-8859-1', 'german'])
        await assert.rejects(collate(locale), /could not create locale/);
    });

    await t.test('a native client verifies the certificate of TLS', async () => {
      await using secure = await start({
        files: { '/tls.crt': readFileSync(certificate), '/tls.key': readFileSync(key) },
        settings: { ssl: true, ssl_cert_file: '/tls.crt', ssl_key_file: '/tls.key' },
      });
      const url = `${secure.url}?sslmode=verify-full&sslrootcert=${certificate}`;
      const sql = 'SELECT version FROM pg_stat_ssl WHERE pid = pg_backend_pid()';
      assert.equal(native('psql', '-XAtc', sql, url), 'TLSv1.3\n');
    });
  });
}
