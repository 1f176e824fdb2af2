module.exports = {
  globalSetup: './global-setup.js',
  setupFiles: ['./start.js'],
  setupFilesAfterEnv: ['./hooks.js'],
};
