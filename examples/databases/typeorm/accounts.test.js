const { Account, dataSourceAt, withdraw } = require('./accounts.js');

const dataSource = dataSourceAt(process.env.DATABASE_URL);
const accounts = dataSource.getRepository(Account);
beforeAll(() => dataSource.initialize());
afterAll(() => dataSource.destroy());

test('concurrent withdrawals do not overdraw an account', async () => {
  const { id } = await accounts.save({ balance: 100 });
  const results = await Promise.all([1, 2, 3, 4].map(() => withdraw(dataSource, id, 40)));
  expect(results.filter(Boolean)).toHaveLength(2);
  expect(await accounts.find()).toEqual([{ id, balance: 20 }]);
});

test('a new account gets a UUID', async () => {
  await accounts.save({ balance: 0 });
  expect(await accounts.find()).toEqual([
    { id: expect.stringMatching(/^[\da-f-]{36}$/), balance: 0 },
  ]);
});
