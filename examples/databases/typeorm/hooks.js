beforeEach(() => server.restore('migrated.snapshot'));
afterAll(() => server.stop());
