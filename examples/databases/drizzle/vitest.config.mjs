export default { test: { globalSetup: 'global-setup.mjs', setupFiles: 'fresh-database.mjs' } };
