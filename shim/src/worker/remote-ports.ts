import type { PortBroker } from '../net/carrier/port.ts';
import type { FromWorker } from '../common/protocol.ts';

/** The page's exchange of ports, seen from a worker: it connects the nodes of one page directly. */
export class RemotePorts implements PortBroker {
  readonly #post: (message: FromWorker) => void;
  readonly #requests = new Map<string, (port: MessagePort) => void>();

  /** @param post - sends a message to the page, which answers through {@link settle} */
  constructor(post: (message: FromWorker) => void) {
    this.#post = post;
  }

  request(channel: string, granted: (port: MessagePort) => void): () => void {
    this.#requests.set(channel, granted);
    this.#post({ type: 'port-request', channel });
    return () => {
      if (this.#requests.delete(channel)) this.#post({ type: 'port-withdraw', channel });
    };
  }

  /** The page has found the other end. */
  settle(channel: string, port: MessagePort): void {
    const granted = this.#requests.get(channel);
    this.#requests.delete(channel);
    if (granted === undefined) port.close();
    else granted(port);
  }
}
