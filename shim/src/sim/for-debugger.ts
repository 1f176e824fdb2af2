/** The internals that `backtab sim --debug` is built on. */
export { componentSections, Reader } from '../abi/component.ts';
export { CoreModule } from '../abi/core-module.ts';
export { originIn, ORIGINS_SECTION, readOrigins, type CodeOrigin } from '../abi/dwarf/origins.ts';
export { Symbolizer } from '../abi/dwarf/symbolizer.ts';
export { name, section, unsigned } from '../abi/wasm-encoder.ts';
export type { Debugger } from '../host/debugger.ts';
export type { ScheduledThreads } from '../host/scheduler.ts';
export type { Life, Model } from './model.ts';
export { Watchdog } from './watchdog.ts';
