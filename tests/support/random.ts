/** Seeded randomness for the tests of the tool and the site, which may not import the shim's internals. */
export { seededRandom, testSeeds } from '../../shim/src/net/testing/random.ts';
