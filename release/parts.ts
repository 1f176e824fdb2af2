/** The parts whose tests use the ports or the packages. tests/tiers.ts has the others. */
import { node, testFiles, type Part } from '../tests/support/part.ts';
import { isLong } from '../tests/support/settings.ts';

const needs = ['typescript'] as const;
const long = true;
const libraries = 'ports/{leveldb,lmdb,libffi}/* ports/sqlite/{browser,programs}';

export const packageParts: Part[] = [
  node('gallery', 'ports/redis/*', { ports: ['redis'] }),
  node('gallery', libraries, { long, ports: ['leveldb', 'lmdb', 'libffi', 'sqlite'] }),
  node('sqlite-firefox', 'ports/sqlite/browser', {
    long,
    ports: ['sqlite'],
    env: { BACKTAB_TEST_BROWSER: 'firefox' },
  }),
  node('postgres', 'tests/databases/guide', { long, needs, ports: ['postgres-18'] }),
  node('databases', 'tests/databases/!(guide)', { long, needs, ports: ['postgres-18', 'redis'] }),
  node('webkit', 'tests/webkit/*', { long, setup: ['webkit'] }),
  node('docs', 'tests/docs/**/*', {
    needs: ['typescript', isLong() ? 'native' : 'native-programs', 'wasm'],
  }),
  node('dist', 'tests/package/release', { long, needs }),
  node('minimal', 'tests/package/minimal', { releaseOnly: true, needs, setup: ['conda'] }),
  node('ports', 'ports/**/*', {
    releaseOnly: true,
    except: testFiles(`ports/redis/* ${libraries}`),
  }),
];
