/** What cli/launcher.mjs needs of the built tool for the commands of the toolchain. */
export { checkToolchain, defaultToolchain, setUpFromPackage } from './prebuilt.ts';
export { copySources, requireBash } from './scripts.ts';
