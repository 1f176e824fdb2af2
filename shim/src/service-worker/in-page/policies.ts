/** Reads Content-Security-Policies, so that a copy is made only where the browser would have loaded the original. */

/** The directives for each kind of request that count before `default-src`, in order. */
const directives = {
  frame: ['frame-src', 'child-src'],
  worker: ['worker-src', 'child-src', 'script-src'],
  script: ['script-src-elem', 'script-src'],
  style: ['style-src-elem', 'style-src'],
  object: ['object-src'],
  img: ['img-src'],
  font: ['font-src'],
  media: ['media-src'],
};

export type RequestKind = keyof typeof directives;

/** The policies of a page's header and of its `<meta>` elements. */
export function policiesOf(header: string, page = document): string[] {
  const elements = page.querySelectorAll<HTMLMetaElement>(
    'head > meta[http-equiv="content-security-policy" i]',
  );
  return [...header.split(','), ...Array.from(elements, ({ content }) => content)].filter(Boolean);
}

/** The policies that the server has given to a response. The last of the header is the gateway's. */
export function policiesOfResponse({ headers }: Response): string[] {
  return (headers.get('content-security-policy') ?? '').split(',').slice(0, -1);
}

/** The values of a directive in lower case, if the policy has it. */
export function directiveOf(policy: string, name: string): string[] | undefined {
  const all = policy.split(';').map((each) => each.trim().toLowerCase().split(/\s+/));
  return all.find(([first]) => first === name)?.slice(1);
}

/** The sources that a policy allows, if it restricts such requests. */
export function sourcesOf(policy: string, kind: RequestKind): string[] | undefined {
  return [...directives[kind], 'default-src']
    .map((name) => directiveOf(policy, name))
    .find(Boolean);
}

/** Whether each policy allows a source. */
export function allows(
  policies: readonly string[],
  kind: RequestKind,
  source: "'self'" | "'unsafe-inline'" | 'blob:' | 'data:',
): boolean {
  const spellings = source === "'self'" ? [source, '*', 'http:', location.protocol] : [source];
  return policies.every(
    (policy) => sourcesOf(policy, kind)?.some((each) => spellings.includes(each)) ?? true,
  );
}

/** An element that adds a policy to the document in whose head it is put. */
export function policyElement(content: string): HTMLMetaElement {
  const httpEquiv = 'Content-Security-Policy';
  return Object.assign(document.createElement('meta'), { httpEquiv, content });
}
