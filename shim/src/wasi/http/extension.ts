/** wasi:http 0.2 as an addition to the interfaces of a command. */
import type { WitInterface } from '../../abi/wit.ts';
import { packages } from '../../generated/description-http.ts';
import type { HttpInterfaces } from '../../generated/http.ts';
import { lowerHttp } from '../../generated/lowers-http.ts';
import type { Exchange } from '../../net/http/exchange.ts';
import type { Extension } from '../command/world.ts';
import { createHttp } from './p2/interfaces.ts';
import { IncomingRequest, ResponseOutparam } from './p2/messages.ts';
import { Router, type Reach } from './router.ts';

/** The arguments of a handler come from this interface, so that the trace shows what it does with them. */
const SERVER = 'backtab:http/server';

/** The interfaces of wasi:http 0.2, and the source of a handler's arguments. */
export interface HttpWorld extends HttpInterfaces {
  readonly [SERVER]: { accept(exchange: Exchange): readonly [object, object] };
}

const serverDescription: WitInterface = {
  ...{ name: SERVER, types: [], resources: {} },
  functions: {
    accept: {
      ...{ params: {}, blocking: 'never', sink: false, isAsync: false, children: 'none' },
      result: {
        kind: 'tuple',
        elements: [
          { kind: 'own', resource: 'incoming-request' },
          { kind: 'own', resource: 'response-outparam' },
        ],
      },
    },
  },
};

/** wasi:http for all instances of one node. */
export class HttpExtension implements Extension<HttpWorld> {
  readonly router: Router;
  readonly interfaces: HttpWorld;
  readonly packages = { http: [...(packages['http'] ?? []), serverDescription] };
  readonly lower = lowerHttp;

  constructor(reach: Reach) {
    this.router = new Router(reach);
    this.interfaces = {
      ...createHttp(this.router),
      [SERVER]: {
        accept: (exchange) => [
          new IncomingRequest(exchange.request),
          new ResponseOutparam(reach.stack.host, exchange),
        ],
      },
    };
  }
}
