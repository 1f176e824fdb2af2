export * from '../postgres/drizzle.ts';
