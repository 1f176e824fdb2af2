/** A bundle has a script that runs before the application's own, in its pages and in its workers. */

/** The body of a function of `SCOPE`, on one line. `backtab bundle` puts this in front of the worker's code. */
declare const BUNDLE_PRELUDE: string | undefined;

/** The start of a script that asks for strict mode, which only its first statement can do. */
const STRICT = /^(?:\s|\/\/.*[\r\n]|\/\*(?:(?!\*\/)[^])*\*\/)*(['"])use strict\1/;

/** The statement that runs the script. Outside a bundle, it is empty. */
export function preludeFor(scope: string): string {
  return typeof BUNDLE_PRELUDE === 'string'
    ? `(function(SCOPE){${BUNDLE_PRELUDE}})(${JSON.stringify(scope)});`
    : '';
}

/** Adds the statement to a response that is a worker's script. Its lines keep their numbers. */
export async function withPrelude(
  prelude: string,
  { destination }: Request,
  response: Response,
): Promise<Response> {
  if (prelude === '' || !/^(shared)?worker$/.test(destination) || response.status !== 200)
    return response;
  const script = (await response.text()).replace(/^#!/, '//');
  const changed = new Response(
    (STRICT.test(script) ? '"use strict";' : '') + prelude + script,
    response,
  );
  changed.headers.delete('content-length');
  return changed;
}
