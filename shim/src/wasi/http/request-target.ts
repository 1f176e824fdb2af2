/** The method and the URI of a request, in the types of wasi:http 0.2 and 0.3. */
import { WitError } from '../../abi/errors.ts';
import type { Method, Scheme } from '../../generated/http.ts';
import type { ServerRequest } from '../../net/http/exchange.ts';
import { isToken, parseAuthority } from '../../net/http/message.ts';

const standardMethods = new Map(
  (['get', 'head', 'post', 'put', 'delete', 'connect', 'options', 'trace', 'patch'] as const).map(
    (tag): [string, Method] => [tag.toUpperCase(), { tag }],
  ),
);

const SCHEME = /^[a-z][a-z0-9+.-]{0,63}$/i;

/** As in wasmtime, this allows what browsers send unescaped, such as braces, and any Unicode. */
const PATH_WITH_QUERY = /^[^\0- <>`\x7f?]*(\?[^\0- <>\x7f]*)?$/;

/** The error of a setter, which has no payload. */
export const refused = new WitError(undefined);

/** The parts of a request line. Each setter throws {@link refused} for what is not valid. */
export class RequestTarget {
  methodName = 'GET';
  schemeName: string | undefined;
  authority: string | undefined;
  path: string | undefined;

  /** The target of a request from the network. */
  static of({ method, scheme, authority, path }: ServerRequest): RequestTarget {
    const parts = { methodName: method, schemeName: scheme, authority, path };
    return Object.assign(new RequestTarget(), parts);
  }

  get method(): Method {
    return standardMethods.get(this.methodName) ?? { tag: 'other', val: this.methodName };
  }

  get scheme(): Scheme | undefined {
    const name = this.schemeName;
    if (name === undefined) return undefined;
    if (name === 'http') return { tag: 'HTTP' };
    return name === 'https' ? { tag: 'HTTPS' } : { tag: 'other', val: name };
  }

  setMethod(method: Method): void {
    const name = method.tag === 'other' ? method.val : method.tag.toUpperCase();
    if (!isToken(name)) throw refused;
    this.methodName = name;
  }

  setScheme(scheme: Scheme | undefined): void {
    const name = scheme?.tag === 'other' ? scheme.val : scheme?.tag.toLowerCase();
    if (name !== undefined && !SCHEME.test(name)) throw refused;
    this.schemeName = name;
  }

  setAuthority(authority: string | undefined): void {
    if (authority !== undefined && parseAuthority(authority) === undefined) throw refused;
    this.authority = authority;
  }

  setPath(path: string | undefined): void {
    if (path !== undefined && !PATH_WITH_QUERY.test(path)) throw refused;
    this.path = path;
  }
}
