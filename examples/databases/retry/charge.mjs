export const schema = 'CREATE TABLE charges (key uuid UNIQUE, cents int NOT NULL)';

/** Repeats a statement that fails or takes too long, with twice the patience each time. */
async function retrying(pool, text, values) {
  for (let timeoutMs = 200; ; timeoutMs *= 2) {
    try {
      return await pool.query({ text, values, query_timeout: timeoutMs });
    } catch (error) {
      if (timeoutMs > 20_000) throw error;
    }
  }
}

/** Has a bug: a statement that timed out may have been committed. */
export function chargeNaively(pool, cents) {
  return retrying(pool, 'INSERT INTO charges (cents) VALUES ($1)', [cents]);
}

/** All attempts have the same key, so only one of them takes effect. */
export function charge(pool, cents) {
  const insert = 'INSERT INTO charges (key, cents) VALUES ($1, $2) ON CONFLICT (key) DO NOTHING';
  return retrying(pool, insert, [globalThis.crypto.randomUUID(), cents]);
}
