module.exports = { globalSetup: './global-setup.js', setupFilesAfterEnv: ['./fresh-database.js'] };
