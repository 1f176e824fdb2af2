const { DataSource, EntitySchema } = require('typeorm');

const Account = new EntitySchema({
  name: 'Account',
  columns: {
    id: { type: 'uuid', primary: true, generated: 'uuid' },
    balance: { type: 'integer' },
  },
});

const dataSourceAt = (url) => new DataSource({ type: 'postgres', url, entities: [Account] });

/** Resolves to whether the balance was sufficient. */
function withdraw(dataSource, id, amount) {
  return dataSource.transaction(async (manager) => {
    const lock = { mode: 'pessimistic_write' };
    const { balance } = await manager.findOneOrFail(Account, { where: { id }, lock });
    if (balance < amount) return false;
    await manager.update(Account, id, { balance: balance - amount });
    return true;
  });
}

module.exports = { Account, dataSourceAt, withdraw };
