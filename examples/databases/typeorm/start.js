const { start } = require('@backtab/postgres-18');

module.exports = async () => {
  globalThis.server = await start({ from: 'migrated.snapshot' });
  Object.assign(process.env, server.env);
};
