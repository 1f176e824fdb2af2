export { boolean, dictionary, list, object, oneOf, optional, string, stringOf } from '../json.ts';
export { between, files, scalar } from './read-options.ts';
export { directory } from './tree.ts';
