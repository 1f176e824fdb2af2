/** What a browser does not let a site do. The service worker and the site's pages say so in its home page's log. */

const channelOf = (siteUrl: string): BroadcastChannel => new BroadcastChannel(`backtab ${siteUrl}`);

/** Puts a sentence with a cause and a remedy on the console, and sends it to the site's home page. */
export function warn(siteUrl: string, sentence: string): void {
  const line = `backtab: ${sentence}`;
  console.warn(line);
  const channel = channelOf(siteUrl);
  channel.postMessage(line);
  channel.close();
}

/** Calls `print` with each warning about a site, from any tab. */
export function watchWarnings(siteUrl: string, print: (line: string) => void): void {
  channelOf(siteUrl).onmessage = ({ data }) => print(`${String(data)}\n`);
}
