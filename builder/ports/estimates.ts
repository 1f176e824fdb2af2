/** How long ports take to build, so that the long ones can start first and users know what to expect. */
import { availableParallelism } from 'node:os';
import { jobLimit } from './jobs.ts';
import type { Recipe } from './recipe.ts';

/** The share of the CPU time that more cores cannot shorten: configure scripts and links on the critical path. */
const SERIAL_SHARE = 0.2;

/** About as long as linking Python takes. */
const LINK_CPU_SECONDS = 55;

const USUAL_CPU_SECONDS = 20;

/** Rough figures for the longer builds, without their dependencies. */
const cpuSeconds: readonly (readonly [name: RegExp, seconds: number])[] = [
  [/^(mariadb-\d+|rocksdb)$/, 1200],
  [/^(postgres(-\d.*)?|php-.*|python-[\d.]+|geos|proj)$/, 500],
  [/^(axum|openssl|icu|glib|etcd|cryptography|pydantic-core)$/, 250],
  [/^(openssl-small|busybox|bcrypt|curl|haproxy|lxml|nh3|rpds-py)$/, 150],
  [/^(icu-collation|libpq|libxml2|make|nginx|redis|sqlite.*|valkey-\d+)$/, 60],
];

/** An estimate of the CPU time that a port's build takes. */
export const cpuSecondsOf = ({ name }: Recipe): number =>
  cpuSeconds.find(([pattern]) => pattern.test(name))?.[1] ?? USUAL_CPU_SECONDS;

/** The same for a port that is compiled, and only has to be linked. */
export const linkCpuSecondsOf = (recipe: Recipe): number =>
  Math.min(cpuSecondsOf(recipe), LINK_CPU_SECONDS);

/** An estimate of how long this machine takes for builds with so much CPU time. */
export const wallSecondsOf = (totalCpuSeconds: number): number =>
  totalCpuSeconds * Math.max(SERIAL_SHARE, 1 / Math.min(jobLimit(), availableParallelism()));
