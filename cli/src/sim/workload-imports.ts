/** Lets a workload's module import `backtab/sim`, also in a project that has not installed backtab. */
export function offerLibrary(): void {
  // Node.js 20 has no export of this name.
  process.getBuiltinModule('node:module').registerHooks({
    resolve: (specifier, context, next) =>
      next(
        specifier,
        specifier === 'backtab/sim' ? { ...context, parentURL: import.meta.url } : context,
      ),
  });
}
