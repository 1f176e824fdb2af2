/** The functions of wasi:http 0.3. */
import { Pending } from '../../../abi/async/pending.ts';
import type { HttpInterfaces } from '../../../generated/p3/http.ts';
import { Fields } from '../fields.ts';
import { RequestOptions } from '../request-options.ts';
import type { Router } from '../router.ts';
import { ProgramContents } from './contents.ts';
import { Request, Response } from './messages.ts';

/**
 * Makes the interfaces. Each kind of resource has one class, so parameters are declared as that. A
 * middleware's import of `handler` must come from a component that it is composed with.
 */
export function createHttp(router: Router): Omit<HttpInterfaces, 'wasi:http/handler'> {
  return {
    'wasi:http/types': {
      newFields: () => new Fields('0.3'),
      fieldsFromList: (entries) => Fields.fromList('0.3', entries),
      newRequestOptions: () => new RequestOptions(),
      requestNew(headers: Fields, stream, trailers, options: RequestOptions | undefined) {
        const contents = new ProgramContents('request', stream, trailers);
        return [new Request(headers, contents, options), contents.transmitted];
      },
      responseNew(headers: Fields, stream, trailers) {
        const contents = new ProgramContents('response', stream, trailers);
        return [new Response(headers, contents), contents.transmitted];
      },
      requestConsumeBody: (request: Request, handled) => request.contents.consume(handled),
      responseConsumeBody: (response: Response, handled) => response.contents.consume(handled),
    },
    'wasi:http/client': {
      send: (request: Request) => Pending.abortable((signal) => request.send(router, signal)),
    },
  };
}
