/** The page that replays a failure from its file or link. */
import { part } from '../part.ts';
import { fileInFragment } from './link.ts';
import { ReplayView } from './view.ts';

/** The start of a JSON object, and the member that makes it a failure file. It can stand anywhere. */
const OBJECT = /^\s*(\{|$)/;
const FORMAT = /"format"\s*:\s*"backtab-failure"/;

/** The bytes that tell JSON from a program or an archive, which is not worth decoding. */
const HEAD_BYTES = 64;

const view = new ReplayView(part(document.body, '#replay', HTMLElement));
const status = part(document.body, '#status', HTMLElement);
const input = part(document.body, '#open input', HTMLInputElement);

/** The last failure file. Its programs may be given later. */
let text: string | undefined;
/** All other files since then, or before the first one. */
let supplied: Uint8Array[] = [];

function say(message: string, { failed } = { failed: false }): void {
  status.textContent = message;
  status.toggleAttribute('data-failed', failed);
}

function fail(error: unknown): void {
  const reason = error instanceof Error ? error.message : String(error);
  say(reason.endsWith('.') ? reason : `Cannot replay it: ${reason}.`, { failed: true });
}

async function replay(): Promise<void> {
  if (text === undefined) {
    throw new Error('That is no failure file. backtab sim writes one when a seed fails.');
  }
  say('Replaying…');
  if (await view.open({ text, supplied })) say('');
}

async function take(files: readonly File[]): Promise<void> {
  if (files.length === 0) return;
  const others: Uint8Array[] = [];
  for (const file of files) {
    const json = OBJECT.test(await file.slice(0, HEAD_BYTES).text()) ? await file.text() : '';
    if (FORMAT.test(json)) {
      if (text !== undefined) supplied = [];
      text = json;
      history.replaceState(null, '', location.pathname);
    } else {
      others.push(new Uint8Array(await file.arrayBuffer()));
    }
  }
  supplied = [...supplied, ...others];
  await replay();
}

async function followLink(): Promise<void> {
  const linked = await fileInFragment(location.hash);
  if (linked === undefined) return;
  [text, supplied] = [linked, []];
  await replay();
}

input.onchange = () => {
  take([...(input.files ?? [])]).catch(fail);
  // So that the same file can be chosen again after it has changed.
  input.value = '';
};
addEventListener('dragover', (event) => event.preventDefault());
addEventListener('drop', (event) => {
  event.preventDefault();
  take([...(event.dataTransfer?.files ?? [])]).catch(fail);
});
addEventListener('hashchange', () => void followLink().catch(fail));
await followLink().catch(fail);
