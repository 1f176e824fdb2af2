import { statusAddress, type BuildName, type BuildStatus } from './build-status.ts';
import { part } from './part.ts';

const POLL_MS = 500;

/** Resolves to undefined if the server gives no status. */
async function statusOf(name: BuildName): Promise<BuildStatus | undefined> {
  try {
    const response = await fetch(statusAddress(name), { cache: 'no-store' });
    // cast: site/serve.ts and release/site/pages.mjs write this type.
    return response.ok ? ((await response.json()) as BuildStatus) : undefined;
  } catch {
    return undefined;
  }
}

function describe(
  subject: string,
  status: Exclude<BuildStatus, { state: 'built' }> | undefined,
): string {
  if (status === undefined)
    return 'The site’s server does not answer. If “make demo” has ended, run it again.';
  if (status.state === 'failed')
    return `Could not build ${subject}. Fix this error, and run “make demo” again:`;
  const { done, total } = status;
  return total > 1
    ? `Building ${subject}: ${done} of ${total} files are done.`
    : `Building ${subject}…`;
}

/**
 * Resolves when a build has succeeded, and shows its progress or its error until then. It keeps asking after
 * a failure, so the page continues when the demo is started again.
 *
 * @param subject - what the visitor is waiting for
 * @param within - an element that contains build-progress.html
 */
export async function whenBuilt(
  name: BuildName,
  subject: string,
  within: HTMLElement,
): Promise<void> {
  const element = part(within, '.build', HTMLElement);
  const bar = part(element, 'progress', HTMLProgressElement);
  const show = (selector: string, text: string): void => {
    const place = part(element, selector, HTMLElement);
    // Replacing the text would drop a selection, and make a screen reader repeat it.
    if (place.textContent !== text) place.textContent = text;
  };
  for (;;) {
    const status = await statusOf(name);
    element.hidden = status?.state === 'built';
    if (status?.state === 'built') return;
    element.toggleAttribute('data-failed', status?.state !== 'building');
    show('p', describe(subject, status));
    show('pre', status?.state === 'failed' ? status.output : '');
    if (status?.state === 'building' && status.total > 1) bar.value = status.done / status.total;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
