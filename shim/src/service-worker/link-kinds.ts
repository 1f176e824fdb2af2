/** The resources for which a server's own address cannot be left to the service worker. */

/** The elements that refuse another origin, or whose requests the service worker never receives. */
export const sameOriginTags = ['embed', 'object', 'track', 'use'];

/** The relations of a `<link>` that the browser loads for itself. */
export const BROWSER_RELATION = /\b(icon|manifest|next|preconnect|prefetch|prerender|search)\b/i;
