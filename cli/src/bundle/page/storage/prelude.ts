/** The script that a bundle's service worker puts before those of the application's pages and workers. */
import { noteKeys, resetSession } from './keys.ts';
import { notesName, type Message } from './notes.ts';
import { noteStores } from './stores.ts';
import { wrap, type Call, type Realm } from './wrap.ts';

/** The service worker's scope. This script is the body of a function with that parameter. */
declare const SCOPE: string;

/** Marks the realms whose storage is noted. Each module of a worker may have this script. */
const MARK = Symbol.for('backtab.storage');

const resets = new EventTarget();
let channel: BroadcastChannel | undefined;

function listen(): BroadcastChannel {
  const opened = new BroadcastChannel(notesName(SCOPE));
  opened.onmessage = ({ data }: MessageEvent<Message>) => {
    if (data !== 'reset') return;
    resets.dispatchEvent(new Event('reset'));
    if ('sessionStorage' in globalThis) resetSession(SCOPE);
  };
  return opened;
}

function noteStorage(realm: Realm): void {
  try {
    if (Object.hasOwn(realm, MARK)) return;
    Object.defineProperty(realm, MARK, { value: true });
    noteStores(realm, (channel ??= listen()), resets);
  } catch {
    // A sandboxed frame has no storage.
    return;
  }
  if (!Object.hasOwn(realm, 'document')) return;
  noteKeys(realm, SCOPE);
  // A frame or a pop-up without a URL gets no script from the service worker.
  const follow = (opened: Realm | null, url: unknown): Realm | null => {
    if (opened && /^(about:|javascript:|$)/i.test(String(url))) noteStorage(opened);
    return opened;
  };
  wrap(realm.HTMLIFrameElement.prototype, 'contentWindow', (call: Call<Realm | null>, frame) =>
    follow(call(), frame.getAttribute('src') ?? ''),
  );
  wrap(realm, 'open', (call: Call<Realm | null>, _window, [url]) => follow(call(), url ?? ''));
}

noteStorage(globalThis);
