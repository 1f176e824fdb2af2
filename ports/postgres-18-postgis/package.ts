export * from '../postgres-18/package.ts';
