const { start } = require('@backtab/postgres-18');
const { dataSourceAt } = require('./accounts.js');

module.exports = async () => {
  const server = await start();
  try {
    const dataSource = await dataSourceAt(server.url).initialize();
    await dataSource.synchronize();
    await dataSource.destroy();
    const snapshot = await server.snapshot();
    await snapshot.save('migrated.snapshot');
  } finally {
    await server.stop();
  }
};
