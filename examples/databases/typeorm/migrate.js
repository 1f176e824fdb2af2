const { dataSourceAt } = require('./accounts.js');

async function migrate() {
  const dataSource = await dataSourceAt(process.env.DATABASE_URL).initialize();
  await dataSource.synchronize();
  await dataSource.destroy();
}

void migrate();
