/** The functions of wasi:http 0.2. */
import type { HttpInterfaces } from '../../../generated/http.ts';
import { Fields } from '../fields.ts';
import { RequestOptions } from '../request-options.ts';
import type { Router } from '../router.ts';
import { BodyStreamError, type IncomingBody, type OutgoingBody } from './bodies.ts';
import { OutgoingRequest, OutgoingResponse, type ResponseOutparam } from './messages.ts';

/** Makes the interfaces. Each kind of resource has one class, so parameters are declared as that. */
export function createHttp(router: Router): HttpInterfaces {
  return {
    'wasi:http/types': {
      newFields: () => new Fields('0.2'),
      fieldsFromList: (entries) => Fields.fromList('0.2', entries),
      newOutgoingRequest: (headers: Fields) => new OutgoingRequest(headers),
      newOutgoingResponse: (headers: Fields) => new OutgoingResponse(headers),
      newRequestOptions: () => new RequestOptions(),
      responseOutparamSet(param: ResponseOutparam, response) {
        if (response.tag === 'err') param.fail(response.val);
        else if (response.val instanceof OutgoingResponse) param.set(response.val);
      },
      incomingBodyFinish: (body: IncomingBody) => body.finish(),
      outgoingBodyFinish: (body: OutgoingBody, trailers: Fields | undefined) =>
        body.finish(trailers),
      httpErrorCode: (error) => (error instanceof BodyStreamError ? error.code : undefined),
    },
    'wasi:http/outgoing-handler': {
      handle: (request: OutgoingRequest, options: RequestOptions | undefined) =>
        request.send(router, options),
    },
  };
}
