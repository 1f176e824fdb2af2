# shellcheck shell=bash
# needs: redis
manual guide/nodejs redis.test.ts
node --test redis.test.ts >&2
manual reference/simulation durable.ts
node durable.ts
# shellcheck disable=SC2016
./backtab with redis 'variables.CACHE_PORT={port}' -- sh -c '[ "${REDIS_URL##*:}" = "$CACHE_PORT" ] && echo same port'
node --input-type=module -e "import { start } from '@backtab/redis';
  await using server = await start();
  await server.command('SET', 'a', 'b');
  console.log(await server.command('GET', 'a'));"
