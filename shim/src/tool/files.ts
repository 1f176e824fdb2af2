/** Reads and writes the user's files. It needs Node.js. */
export { startsAsProgram } from '../common/executable.ts';
export { readFileOfAnySize } from '../common/read-file.ts';
export { leavesOut } from '../common/special-files.ts';
export { isCompressedResponse } from '../disk/archive/compression.ts';
export { allowsLinkTarget, nameProblem } from '../nodejs/host-directory/names.ts';
export { replaceFile } from '../server/replace-file.ts';
export { fetchUrl } from '../urls.ts';
