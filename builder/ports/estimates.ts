/** How long ports take to build, so that the long ones can start first. */
import type { Recipe } from './recipe.ts';

const USUAL_CPU_SECONDS = 20;

/** Rough figures for the longer builds, without their dependencies. */
const cpuSeconds: readonly (readonly [name: RegExp, seconds: number])[] = [
  [/^(mariadb-\d+|rocksdb)$/, 1200],
  [/^(postgres(-\d.*)?|php-.*|python-[\d.]+|geos|proj)$/, 500],
  [/^(openssl|icu|glib|etcd|cryptography|pydantic-core)$/, 250],
  [/^(openssl-small|busybox|bcrypt|curl|haproxy|lxml|nh3|rpds-py)$/, 150],
  [/^(icu-collation|libpq|libxml2|make|nginx|redis|sqlite.*|valkey-\d+)$/, 60],
];

/** An estimate of the CPU time that a port's build takes. */
export const cpuSecondsOf = ({ name }: Recipe): number =>
  cpuSeconds.find(([pattern]) => pattern.test(name))?.[1] ?? USUAL_CPU_SECONDS;
