const { forJest } = require('backtab/test');

module.exports = forJest({ 'postgres-18': { migrate: 'node migrate.js', watch: 'accounts.js' } });
