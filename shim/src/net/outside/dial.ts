import { NetError } from '../errors.ts';
import type { Connection } from '../tcp/connection.ts';
import type { Gateway } from './gateway.ts';
import { OutsideWire } from './tcp-wire.ts';
import { closeReason, connectPacket, packetType, streamType } from './wisp.ts';

/** A server outside of the browser. */
export interface Target {
  /** A name or an address. */
  readonly host: string;
  readonly port: number;
  /** Asks for TLS, with a certificate for this name or address. */
  readonly serverName?: string | undefined;
}

/** What becomes of an attempt to connect. */
export interface Attempt {
  /** The server has accepted, and so many bytes may be sent to it. Returns the program's end. */
  connected(sendLimit: number): Connection;
  /** @param reason - the gateway's, as one of {@link closeReason} */
  failed(error: NetError, reason: number): void;
}

/**
 * Asks a gateway for a connection to a server outside of the browser.
 *
 * @param window - how many bytes the program's end takes at first
 */
export function dial(
  gateway: Gateway,
  target: Target,
  window: number,
  attempt: Attempt,
): OutsideWire {
  const wire: OutsideWire = new OutsideWire(
    gateway.open({
      isStream: true,
      ready(stream) {
        const { host, port, serverName } = target;
        stream.send(
          serverName === undefined
            ? connectPacket(stream.id, streamType.tcp, host, port)
            : connectPacket(stream.id, streamType.tls, `${host} ${serverName}`, port),
        );
        wire.ack(0, window);
      },
      receive(packet) {
        wire.receive(packet);
        // The first one says that there is a connection.
        if (packet.type === packetType.continue && wire.connection === undefined) {
          wire.deliverTo(attempt.connected(OutsideWire.firstSendLimit));
        }
      },
      closed(reason) {
        const { connection } = wire;
        if (connection === undefined) attempt.failed(errorOf(reason, target), reason);
        else if (reason === closeReason.stalled) connection.reset('ETIMEDOUT');
        else connection.onReset();
      },
    }),
  );
  return wire;
}

/** Why there is no connection, as Linux says it. */
export function errorOf(reason: number, { host, port }: Target): NetError {
  const where = `${host}:${port}`;
  switch (reason) {
    case closeReason.refused:
      return new NetError('ECONNREFUSED', `nothing listens on ${where}`);
    case closeReason.timeout:
      return new NetError('ETIMEDOUT', `${where} did not answer`);
    case closeReason.blocked:
      return new NetError('EACCES', `the gateway does not allow ${where}`);
    case closeReason.network:
      return new NetError('ENETUNREACH', `the gateway lost its connection to ${where}`);
    default:
      return new NetError('EHOSTUNREACH', `${where} cannot be reached`);
  }
}
