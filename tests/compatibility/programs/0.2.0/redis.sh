# shellcheck shell=bash
# needs: redis
manual guide/nodejs redis.test.ts
node --test redis.test.ts >&2
manual reference/servers cache.ts
node cache.ts | sed 's/:[^:/]*@//; s/[0-9]*$/PORT/'
manual reference/servers expiry.ts
node expiry.ts
manual reference/simulation durable.ts
node durable.ts
