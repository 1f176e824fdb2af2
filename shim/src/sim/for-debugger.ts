/** The internals that `backtab sim --debug` is built on. */
/** @internal */
export { componentSections, Reader } from '../abi/component.ts';
/** @internal */
export { CoreModule } from '../abi/core-module.ts';
/** @internal */
export { originIn, ORIGINS_SECTION, readOrigins, type CodeOrigin } from '../abi/dwarf/origins.ts';
/** @internal */
export { Symbolizer } from '../abi/dwarf/symbolizer.ts';
/** @internal */
export { name, section, unsigned } from '../abi/wasm-encoder.ts';
/** @internal */
export type { Debugger } from '../host/debugger.ts';
/** @internal */
export type { ScheduledThreads } from '../host/scheduler.ts';
/** @internal */
export type { Life, Model } from './model.ts';
/** @internal */
export { Watchdog } from './watchdog.ts';
