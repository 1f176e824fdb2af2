import type { Carrier, Channel } from './carrier.ts';
import { returnBuffer } from './spare-buffers.ts';

/** Opens the BroadcastChannel for a channel's name. */
export type ChannelOpener = (name: string) => BroadcastChannel;

/** Frames over the channels of `openChannel`. A frame posted just before a close still arrives. */
export function carrierOver(openChannel: ChannelOpener): Carrier {
  return {
    open(name, receive) {
      const channel = openChannel(name);
      channel.onmessage = (event: MessageEvent<unknown>) => receive(event.data);
      // What cannot be deserialized was not posted by this layer, but is counted like any bad frame.
      channel.onmessageerror = () => receive(undefined);
      return new BroadcastChannelChannel(channel);
    },
  };
}

/** Frames between all contexts of one origin (pages, workers), in one browser profile. */
export const broadcastChannelCarrier = carrierOver((name) => new BroadcastChannel(name));

class BroadcastChannelChannel implements Channel {
  readonly #channel: BroadcastChannel;

  constructor(channel: BroadcastChannel) {
    this.#channel = channel;
  }

  post(frame: ArrayBuffer): void {
    this.#channel.postMessage(frame);
    // The message is a copy.
    returnBuffer(frame);
  }

  close(): void {
    this.#channel.onmessage = null;
    this.#channel.onmessageerror = null;
    this.#channel.close();
  }
}
