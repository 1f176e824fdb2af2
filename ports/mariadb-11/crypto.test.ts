/** The SQL functions that wolfSSL implements, compared with the OpenSSL of Node.js. */
import assert from 'node:assert/strict';
import { createCipheriv, hash, hkdfSync, pbkdf2Sync } from 'node:crypto';
import { test } from 'node:test';
import { loadPackage, valuesOf } from './testing.ts';

const KEY = '0123456789abcdef';

test('hashes, ciphers and key derivation give the same results as with OpenSSL', async (t) => {
  const server = await (await loadPackage()).start();
  t.after(() => server.stop());
  const check = async (sql: string, expected: Buffer) =>
    assert.equal(
      await valuesOf(server, `SELECT LOWER(HEX(${sql}))`),
      expected.toString('hex'),
      sql,
    );

  for (const name of ['md5', 'sha1'])
    await check(`UNHEX(${name}('text'))`, hash(name, 'text', 'buffer'));
  for (const bits of [224, 256, 384, 512])
    await check(`UNHEX(SHA2('text', ${bits}))`, hash(`sha${bits}`, 'text', 'buffer'));
  for (const mode of ['aes-128-ecb', 'aes-128-cbc', 'aes-128-ctr']) {
    const cipher = createCipheriv(mode, KEY, mode.endsWith('ecb') ? null : KEY);
    const encrypted = Buffer.concat([cipher.update('text'), cipher.final()]);
    const rest = `'${KEY}', '${KEY}', '${mode}'`;
    await check(`AES_ENCRYPT('text', ${rest})`, encrypted);
    await check(`AES_DECRYPT(x'${encrypted.toString('hex')}', ${rest})`, Buffer.from('text'));
  }
  await check("KDF('key', 'salt', 10)", pbkdf2Sync('key', 'salt', 10, 16, 'sha512'));
  await check(
    "KDF('key', 'salt', 'info', 'hkdf')",
    Buffer.from(hkdfSync('sha512', 'key', 'salt', 'info', 16)),
  );
  await check("DES_DECRYPT(DES_ENCRYPT('text', 'key'), 'key')", Buffer.from('text'));
  assert.equal(await valuesOf(server, 'SELECT RANDOM_BYTES(16) = RANDOM_BYTES(16)'), '0');
});
