import { formatSocketAddress, hostNumber, parseAddress } from '../net/address.ts';
import { nodeAddress, type DirectoryNode, type Snapshot } from '../net/directory/directory.ts';
import type { GatewayError } from './gateway.ts';

const UNKNOWN = 'The request’s outcome is unknown.';

/** What is wrong, and what can be done about it; a sentence or two each. */
export interface Explanation {
  readonly cause: string;
  readonly remedy: string;
}

/**
 * Explains why a site cannot be shown.
 *
 * @param directory - who is in the site's network now
 */
export function explain({ site, code, message }: GatewayError, directory: Snapshot): Explanation {
  const { network, host, port } = site;
  switch (code) {
    case 'ENOTFOUND':
    case 'EHOSTUNREACH': {
      // Pages and this gateway are nodes, too, but serve nobody.
      const servers = directory.nodes.filter((node) => portsOf(node, directory).length > 0);
      const names = servers.map(({ name }) => `“${name}”`).sort();
      const others =
        names.length === 0
          ? 'No servers are running in this network.'
          : `Running servers: ${names.join(', ')}.`;
      return {
        cause: `No node “${host}” runs in the network “${network}”.`,
        remedy: `Start the node in this browser, or reopen its tab. ${others}`,
      };
    }
    case 'ECONNREFUSED': {
      const node = directory.nodes.find((one) => isAt(one, host));
      const ports = node === undefined ? [] : portsOf(node, directory);
      return {
        cause: `The node “${host}” is running, but is not listening on port ${port}.`,
        remedy:
          ports.length === 0
            ? 'It has no port that other nodes can reach. Check its output for errors. If it listens on 127.0.0.1, make it listen on 0.0.0.0.'
            : `It listens on ${ports.join(', ')}. Change the port in the URL.`,
      };
    }
    case 'ETIMEDOUT':
      return {
        cause: `The connection to the node “${host}” timed out. The node is busy or frozen.`,
        remedy: 'Wait, or restart the node.',
      };
    case undefined:
      return {
        cause: `The response from “${host}” on port ${port} is not usable HTTP: ${message}. ${UNKNOWN}`,
        remedy:
          'Check that this port belongs to a web server, and check the configuration and output of that server.',
      };
    default:
      return {
        cause: `The connection to “${host}” was lost before a response arrived: ${message}. ${UNKNOWN}`,
        remedy: 'The node may have exited. Check its output, and restart it.',
      };
  }
}

/** Whether a node has this name or address. */
function isAt(node: DirectoryNode, host: string): boolean {
  const address = parseAddress(host);
  if (address === undefined) return node.name === host.split('.')[0];
  return hostNumber(address) === node.host;
}

/** The ports that others can reach. */
function portsOf(node: DirectoryNode, { listeners }: Snapshot): number[] {
  const ports = [...listeners].flatMap((listener) => {
    const port = Number(/\d+$/.exec(listener)?.[0]);
    const isIts = (['ipv4', 'ipv6'] as const).some(
      (family) => formatSocketAddress({ address: nodeAddress(node, family), port }) === listener,
    );
    return isIts ? [port] : [];
  });
  return [...new Set(ports)].sort((a, b) => a - b);
}

const titles = {
  403: 'The form was not submitted',
  404: 'Page not found',
  502: 'The server cannot be reached',
};

/**
 * The response to a request that no server answers: a page that looks again by itself, or for what is
 * no page a line of text.
 */
export function errorResponse(
  status: 403 | 404 | 502,
  request: Request,
  why: Explanation,
): Response {
  const { cause, remedy } = why;
  if (request.mode !== 'navigate') {
    return new Response(`${cause} ${remedy}\n`, {
      status,
      headers: { 'content-type': 'text/plain; charset=utf-8' },
    });
  }
  const retry =
    status === 502 && request.method === 'GET'
      ? '<meta http-equiv="refresh" content="2"><p>This page retries every 2 seconds.</p>'
      : '';
  const body = `<p>${escaped(cause)}</p>\n<p>${escaped(remedy)}</p>\n${retry}`;
  return messagePage(status, titles[status], body);
}

/** A page of the service worker's own. Its title and its body are HTML. */
export function messagePage(status: number, title: string, body: string, script = ''): Response {
  const nonce = crypto.randomUUID();
  const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>
body { max-width: 40rem; margin: 15vh auto; padding: 0 1.25rem; font: 1rem/1.5 system-ui, sans-serif }
h1 { font-size: 1.25rem }
</style>
<h1>${title}</h1>
${body}
${script && `<script nonce="${nonce}">${script}</script>`}
`;
  const scripts = script && `; script-src 'nonce-${nonce}'`;
  return new Response(page, {
    status,
    headers: {
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': `default-src 'none'; style-src 'unsafe-inline'${scripts}`,
    },
  });
}

/** A text as HTML, also for an attribute in double quotes. */
export function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
