import type { IncomingMessage, ServerResponse } from 'node:http';
import { siteHeader } from './header.ts';
import { onDemand } from './on-demand.ts';

/** Returns a page of the site that consists of one message. */
function messagePage(url: string, message: string): string {
  const root = '../'.repeat(url.replace(/\?.*/, '').split('/').length - 2);
  return `<!doctype html>
<html lang="en">
  <meta charset="utf-8" />
  <meta name="viewport" content="width=device-width, initial-scale=1" />
  <link rel="icon" href="data:," />
  <title>backtab docs</title>
  <link rel="stylesheet" href="${root}main.css" />
  <body>${siteHeader(root, 'Docs')}<p role="status">${message}</p></body>
</html>`;
}

/**
 * Returns a middleware that builds the docs when they are first requested, so that the demo starts
 * without their generator. Until they are built, it answers with a page that reloads itself.
 *
 * @param build - builds the docs; resolves to whether it succeeded
 */
export function docsOnDemand(
  build: () => Promise<boolean>,
): (request: IncomingMessage, response: ServerResponse, next: () => void) => void {
  const request = onDemand(build);
  return ({ url = '' }, response, next) => {
    const state = request();
    if (state === 'built') {
      next();
      return;
    }
    response.setHeader('content-type', 'text/html');
    if (state === 'failed') {
      const message =
        'The docs could not be built. The terminal that runs <code>make demo</code> shows why. Reload this page to try again.';
      response.writeHead(500).end(messagePage(url, message));
      return;
    }
    const message =
      'Building the docs. The first time, this installs their generator, which can take a minute.';
    response.writeHead(503, { refresh: '1' }).end(messagePage(url, message));
  };
}
