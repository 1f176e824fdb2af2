export * from '../../../ports/postgres-18/package.ts';
