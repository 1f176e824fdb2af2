/** Nodes end when their page is left, so a page from the back/forward cache has to load again. */
export function reloadOnReturn(): void {
  addEventListener('pageshow', ({ persisted }) => persisted && location.reload());
}
