import type { Host } from '../../host/host.ts';
import type { Carrier } from './carrier.ts';
import { returnBuffer } from './spare-buffers.ts';

/** Frames over the channels of a host's origin. A frame posted just before a close still arrives. */
export function carrierOver(host: Host): Carrier {
  return {
    queuesWithoutLimit: () => true,
    open(name, receive) {
      const channel = host.openChannel(name);
      channel.onmessage = (event: MessageEvent<unknown>) => receive(event.data);
      // What cannot be deserialized was not posted by this layer, but is counted like any bad frame.
      channel.onmessageerror = () => receive(undefined);
      let isOpen = true;
      return {
        post(frame) {
          if (isOpen) channel.postMessage(frame);
          // The message is a copy.
          returnBuffer(host, frame);
        },
        close() {
          isOpen = false;
          channel.onmessage = null;
          channel.onmessageerror = null;
          channel.close();
        },
      };
    },
  };
}
