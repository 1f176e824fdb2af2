/** Readers of NATS options. Their errors never quote the value, which may contain a secret. */
import { object, optional, type Reader } from '../json.ts';
import { parseAddresses } from '../net/carrier/nats/address.ts';
import type { NatsOptions } from '../net/carrier/nats/options.ts';
import { type CarrierChoice, carrierNames } from './carriers.ts';

const WEB_SCHEMES = /^wss?:\/\//;

const secret: Reader<string> = (value) => {
  if (typeof value.raw !== 'string') throw value.error('expected a string');
  return value.raw;
};

function addresses(schemes: RegExp, example: string): Reader<NatsOptions> {
  return (value) => {
    const expected = `expected the address of a NATS server, such as ${example}`;
    if (typeof value.raw !== 'string' || !schemes.test(value.raw)) throw value.error(expected);
    const options = parseAddresses(value.raw);
    if (typeof options === 'string') throw value.error(options);
    if (!options.nats.split(',').every((one) => schemes.test(one))) throw value.error(expected);
    return options;
  };
}

const webNatsServer = addresses(WEB_SCHEMES, 'wss://nats.example');

/** The address of a NATS server for a client that is not a browser. */
export const nativeNatsServer = addresses(/^(nats|tls|wss?):\/\//, 'nats://nats.example');

const natsFields = object({
  nats: webNatsServer,
  user: optional(secret),
  password: optional(secret),
  token: optional(secret),
  credentials: optional(secret),
});

/** The option `carrier`: the name of a carrier, the address of a NATS server, or `NatsOptions`. */
export const carrier: Reader<CarrierChoice> = (value) => {
  const { raw } = value;
  if (typeof raw !== 'string') {
    const { nats, ...login } = natsFields(value);
    return { ...nats, ...login };
  }
  const known = carrierNames.find((each) => each === raw);
  if (known !== undefined) return known;
  if (WEB_SCHEMES.test(raw)) return webNatsServer(value);
  const expected = `one of ${carrierNames.join(', ')}, or the address of a NATS server`;
  // Only a short word is quoted: anything else may be a mistyped address with a password.
  if (/^[a-z]{0,20}$/i.test(raw)) throw value.wrong(expected);
  throw value.error(`expected ${expected} that begins with wss:// or ws://`);
};
