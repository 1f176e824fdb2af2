import { forVitest } from 'backtab/test';

const migrate = 'drizzle-kit push --dialect=postgresql --schema=schema.mjs --url=$DATABASE_URL';

export default {
  plugins: [
    forVitest({ 'postgres-18': { init: 'CREATE EXTENSION vector', migrate, watch: 'schema.mjs' } }),
  ],
};
