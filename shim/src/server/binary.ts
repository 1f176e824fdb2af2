export { concatenate } from '../concatenate.ts';
export { makeImage } from '../index.ts';
export { decompress } from './decompress.ts';
export { readAll } from './streams.ts';
export { fromBase64, toBase64 } from './text.ts';
