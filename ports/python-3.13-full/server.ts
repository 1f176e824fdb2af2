export * from '../python-3.13/server.ts';
