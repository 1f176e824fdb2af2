export * from '../php-8.4/server.ts';
