/** The resources for which a server's own address cannot be left to the service worker. */

/** Whether this page or worker runs in Firefox. */
export const isFirefox = navigator.userAgent.includes('Firefox/');

/** Firefox sends their requests for another origin past the service worker. */
const mediaTags = isFirefox ? ['audio', 'source', 'video'] : [];

/** The elements that refuse another origin, or whose requests the service worker never receives. */
export const sameOriginTags = ['embed', 'object', 'track', 'use', ...mediaTags];

/** The relations of a `<link>` that the browser loads for itself. */
export const BROWSER_RELATION = /\b(icon|manifest|next|preconnect|prefetch|prerender|search)\b/i;
