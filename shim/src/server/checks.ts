export { classOf, isBlob, loadBytes, readBinary, readContents, viewOf } from '../bytes.ts';
export { lenientOptions, uncheckedFields, warnOnce } from '../lenient-options.ts';
export { withPlainBytes } from './plain-bytes.ts';
