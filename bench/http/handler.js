// A handler that calls wasi:http itself. `jco serve` uses one instance for all requests, which a
// listener for fetch events does not allow.
import { Fields, OutgoingBody, OutgoingResponse, ResponseOutparam } from 'wasi:http/types@0.2.10';

export const incomingHandler = {
  handle(request, out) {
    const text = new TextEncoder().encode(`Hello from ${request.pathWithQuery()}\n`);
    const response = new OutgoingResponse(new Fields());
    const body = response.body();
    ResponseOutparam.set(out, { tag: 'ok', val: response });
    const stream = body.write();
    stream.blockingWriteAndFlush(text);
    stream[Symbol.dispose]();
    OutgoingBody.finish(body, undefined);
  },
};
