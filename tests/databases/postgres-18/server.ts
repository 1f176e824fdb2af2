export * from '../../../ports/postgres-18/server.ts';
