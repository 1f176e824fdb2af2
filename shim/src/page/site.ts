import { scriptUrl } from './script-urls.ts';
import { every } from '../host/clock.ts';
import { foreignOriginOf, remedyFor, scriptProblem } from '../hosting.ts';
import { isHostname, scriptsLocks, urlOf, type Site } from '../service-worker/sites.ts';
import { platform } from './platform.ts';

/**
 * How often the service worker gets a message, in ms: browsers end one that has had no event for 30 s,
 * and with it responses that are still on their way.
 */
const KEEP_EVERY_MS = 15_000;

/** The service workers that this page keeps running, by their scope. */
const kept = new Map<string, ServiceWorkerRegistration>();

/** Options for the URL of a node's web server. */
export interface SiteOptions {
  /**
   * Whether the server's pages may run scripts. The default is `false`. The permission lasts until
   * this page closes or calls `url` without it. Scripts get all the rights of your origin,
   * including its storage, so allow them only for programs that you trust.
   */
  readonly scripts?: boolean;
  /**
   * The name or IPv4 address in the headers `Host`, `Origin` and `Referer`, for a server that accepts only some,
   * such as `localhost`. The default is the node's.
   */
  readonly hostname?: string | undefined;
  /**
   * The URL of the package's `service-worker.js`. By default it is next to `index.js`. It must have the page's
   * origin. If the package is on a CDN, serve a copy, or a script that passes the CDN's URL to `importScripts`.
   */
  readonly workerUrl?: URL | string;
}

/**
 * The URL of a node's web server, in this browser: for a frame, a link, `fetch`.
 *
 * @throws Error where the browser has no service workers, or the worker's file is missing
 */
export async function openSite(site: Site, options: SiteOptions): Promise<string> {
  const { hostname } = options;
  if (hostname !== undefined && !isHostname(hostname))
    throw new TypeError('hostname must be a name in lower case or an IPv4 address, without a port');
  // Absent from pages that are neither HTTPS nor on localhost, whatever the types say.
  const container = navigator.serviceWorker as ServiceWorkerContainer | undefined;
  if (container === undefined) {
    throw new Error(
      'service workers are not available here: call url() from a page (not a worker) that is served over HTTPS or from http://localhost; in Node.js, use publish()',
    );
  }
  const script = new URL(
    options.workerUrl ?? new URL('./service-worker.js', import.meta.url),
    document.baseURI,
  );
  const scope = new URL('node/', script).href;
  const registration = await container
    .register(scriptUrl(script.href, options.workerUrl), { scope })
    .catch(async (cause: unknown) => {
      const problem =
        foreignOriginOf(script.href) === undefined
          ? ((await scriptProblem(script.href)) ?? String(cause))
          : "browsers accept only one of the page's own origin";
      const remedy = remedyFor(
        script.href,
        "serve the package's service-worker.js with your page, and pass its URL as the workerUrl option" +
          (/Trusted/.test(String(cause)) ? ', as a TrustedScriptURL' : ''),
      );
      throw new Error(`cannot register the service worker ${script.href}: ${remedy} (${problem})`, {
        cause,
      });
    });
  await activated(registration);
  const isKept = kept.has(scope);
  // The last registration may have been removed.
  kept.set(scope, registration);
  if (!isKept) {
    const wake = (): void => kept.get(scope)?.active?.postMessage(undefined);
    // It then starts while the site's servers do, and not at the first request.
    wake();
    every(platform.host, KEEP_EVERY_MS, wake);
  }
  const named = { ...site, ...(hostname !== undefined && { hostname }) };
  await Promise.all(
    scriptsLocks(named).map((lock) => allowScripts(lock, options.scripts === true)),
  );
  return urlOf(scope, named);
}

/** Resolves when the worker answers requests. */
async function activated({
  active,
  waiting,
  installing,
}: ServiceWorkerRegistration): Promise<void> {
  const worker = active ?? waiting ?? installing;
  if (worker === null) return;
  await new Promise<void>((resolve, reject) => {
    const look = (): void => {
      if (worker.state === 'activated') resolve();
      if (worker.state === 'redundant') {
        reject(
          new Error(
            `the service worker ${worker.scriptURL} failed to start: check that it is the package's unmodified service-worker.js`,
          ),
        );
      }
    };
    worker.addEventListener('statechange', look);
    look();
  });
}

/** What ends the permissions that this page has given, by their locks. */
const permissions = new Map<string, () => Promise<void>>();

/** Gives or ends a permission, which a lock tells the service worker; resolves when it can know. */
async function allowScripts(name: string, allowed: boolean): Promise<void> {
  const end = permissions.get(name);
  if (allowed === (end !== undefined)) return;
  permissions.delete(name);
  await end?.();
  if (!allowed) return;
  const { promise: held, resolve: release } = Promise.withResolvers<undefined>();
  await new Promise<void>((resolve, reject) => {
    // oxlint-disable-next-line eslint-js/no-restricted-syntax -- the service worker reads this lock
    const released = navigator.locks.request(name, { mode: 'shared' }, () => {
      resolve();
      return held;
    });
    released.catch(reject);
    permissions.set(name, async () => {
      release(undefined);
      await released;
    });
  });
}
