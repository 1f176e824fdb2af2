import { PortExchange, type PortBroker } from '../net/carrier/port.ts';
import type { FoundPort, PortWish } from '../common/protocol.ts';
import { foreignOriginOf } from '../hosting.ts';
import { platform } from './platform.ts';
import { scriptUrl } from './script-urls.ts';

/** Connects what asks for a port in this page, nodes and the page itself. */
export const pagePorts = new PortExchange();

/** How long a channel lasts before other pages are asked, in ms: most that end soon never ask. */
const LASTING_MS = 100;

/**
 * Finds the other end of a channel in this page, or in another one by way of a shared worker. Where the
 * browser has none, or has lost it, nodes in other pages just stay on the carrier that they have.
 */
class OriginPorts implements PortBroker {
  readonly #script: string;
  /** The user's `workerUrl`. */
  readonly #given: URL | string | undefined;
  /** To the shared worker, once somebody needs it; null if there is none. */
  #shared: MessagePort | null | undefined;
  /** What other pages are asked for. */
  readonly #requests = new Map<string, (port: MessagePort) => void>();

  constructor(script: string, given: URL | string | undefined) {
    this.#given = given;
    this.#script = script;
  }

  request(channel: string, granted: (port: MessagePort) => void): () => void {
    const cancel = platform.host.after(LASTING_MS, () => {
      this.#requests.set(channel, (port) => {
        this.#requests.delete(channel);
        withdraw();
        granted(port);
      });
      this.#wish({ channel, wanted: true });
    });
    const end = (): void => {
      cancel();
      if (this.#requests.delete(channel)) this.#wish({ channel, wanted: false });
    };
    const withdraw = pagePorts.request(channel, (port) => {
      end();
      granted(port);
    });
    return () => {
      withdraw();
      end();
    };
  }

  #wish(wish: PortWish): void {
    // Not again where there is none.
    if (this.#shared === undefined) this.#shared = this.#connect();
    this.#shared?.postMessage(wish);
  }

  #connect(): MessagePort | null {
    // Workers can spawn nodes, too, and have none; nor have some browsers for phones.
    if (typeof SharedWorker === 'undefined') return null;
    // Pages cannot share a script of another origin, because each has a loader of its own.
    if (foreignOriginOf(this.#script) !== undefined) return null;
    try {
      const { port } = new SharedWorker(scriptUrl(this.#script, this.#given), {
        type: 'module',
        name: 'backtab ports',
      });
      port.onmessage = ({ data }: MessageEvent<FoundPort>) => {
        const granted = this.#requests.get(data.channel);
        if (granted === undefined) data.port.close();
        else granted(data.port);
      };
      return port;
    } catch {
      // A page without an origin of its own.
      return null;
    }
  }
}

const byScript = new Map<string, OriginPorts>();

/** The ports of this page, by way of the script that its nodes run in. */
export function originPorts(script: string, given?: URL | string): PortBroker {
  let ports = byScript.get(script);
  if (ports === undefined) byScript.set(script, (ports = new OriginPorts(script, given)));
  return ports;
}
