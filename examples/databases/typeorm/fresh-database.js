const { start } = require('@backtab/postgres-18');

module.exports = async () => {
  const server = await start({ from: 'migrated.snapshot' });
  Object.assign(process.env, server.env);
  beforeEach(() => server.restore('migrated.snapshot'));
  afterAll(() => server.stop());
};
