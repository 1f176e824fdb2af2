/** Gives the clients' libraries a `Buffer` in pages, without making it a global. */
export { Buffer } from 'buffer';
