/** Gives script URLs to a browser whose page may require Trusted Types. */

interface Policy {
  createScriptURL(url: string, ...context: string[]): string;
}

/** The library's types lack it, and so do some browsers. */
declare const trustedTypes: {
  readonly defaultPolicy: Policy | null;
  createPolicy(name: string, rules: Policy): Policy;
};

const unchanged: Policy = { createScriptURL: (url) => url };

let policy: Policy | undefined;

function createPolicy(): Policy {
  try {
    return trustedTypes.createPolicy('backtab', unchanged);
  } catch {
    // The browser has no Trusted Types, or the page does not allow this name but may have a default policy.
    return unchanged;
  }
}

/** Whether the page's default policy takes the URL. It may rewrite it, and a page with one need not allow ours. */
function isTakenByDefault(url: string): boolean {
  try {
    const { defaultPolicy } = trustedTypes;
    const taken: { toString(): string } | undefined = defaultPolicy?.createScriptURL(
      url,
      'TrustedScriptURL',
      'Worker constructor',
    );
    return Boolean(taken?.toString());
  } catch {
    return false;
  }
}

/**
 * The value for a constructor such as `Worker`. The policy vouches only for the package's own script and for one
 * that the page already trusts, because a string may come from an attacker's markup.
 *
 * @param url - that of the script, or of a loader that imports it
 * @param given - the user's `workerUrl`
 */
export function scriptUrl(url: string, given: URL | string | undefined): URL | string {
  const isTrusted = Object.prototype.toString.call(given) === '[object TrustedScriptURL]';
  if (given !== undefined && !isTrusted) return url;
  const isLoader = url.startsWith('blob:') && url !== String(given);
  if (given !== undefined && !isLoader) return given;
  // An injected <base> could have given a relative URL another origin.
  if ((given !== undefined && !URL.canParse(given)) || isTakenByDefault(url)) return url;
  return (policy ??= createPolicy()).createScriptURL(url);
}
