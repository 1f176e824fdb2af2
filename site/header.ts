/** The sections of the site, with their addresses relative to its root. */
const sections = {
  Cluster: './',
  Playground: 'playground.html',
  Replay: 'replay.html',
  Run: 'run.html',
  Gallery: 'gallery.html',
  'Raft lesson': 'simulator.html',
  Docs: 'docs/',
};

/**
 * Returns the HTML of the header that every page has.
 *
 * @param root - the path from the page to the site's root: empty, or `../` repeated
 * @param current - the name of the page's section, if it is in one
 */
export function siteHeader(root: string, current?: string): string {
  const links = Object.entries(sections).map(
    ([name, address]) =>
      `<a href="${root}${address}"${name === current ? ' aria-current="page"' : ''}>${name}</a>`,
  );
  return `<header id="site-header">
      <a class="name" href="${root}./">backtab</a>
      <p>Real servers in a browser tab or a Node.js test, without Docker.</p>
      <nav aria-label="Site">${links.join(' ')}</nav>
    </header>`;
}
