import { start } from '@backtab/postgres-18';
import { network, spawn } from 'backtab';
import schema from '../schema.sql?raw';

const program = new URL('./api.wasm', import.meta.url);
const nodes = network();

/** Starts both servers, or joins those of another tab, until the signal is aborted. Resolves to the database. */
export async function startBackend(signal) {
  const starting = start({ name: 'db', disk: 'ideas', init: schema, shared: true, signal });
  signal.addEventListener('abort', () => starting.then((db) => db.stop()).catch(() => {}));
  const db = await starting;
  await spawn({ name: 'api', program, env: db.env, shared: true, signal }).started;
  return db;
}

/** Calls the C++ server. While that moves to another tab, the request waits. */
export async function request(method, path, body) {
  const response = await nodes.fetch(`http://api:8080${path}`, { method, body });
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
}
