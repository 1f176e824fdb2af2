/** A local Debian mirror below /debian, and a snapshot archive with its documented routes below /snapshot. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';

export class DebianServer {
  url = '';
  /** The body of each path. */
  readonly files = new Map<string, Buffer | string>();
  readonly archiveRequests: string[] = [];
  /** Sees each request first, and returns true to keep it from being served. */
  intercept: (path: string, response: ServerResponse) => boolean = () => false;
  readonly #answers = new Map<string, { result: object[]; fileinfo: Record<string, object[]> }>();

  async start(t: TestContext): Promise<this> {
    const server = createServer(({ url = '' }, response) =>
      this.#serve(decodeURIComponent(url), response),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return this;
  }

  /** Adds a file to the archive. A binary package's source gets another name and version. */
  archive(file: string, version: string, content: Buffer | string): void {
    const [name = ''] = file.split('_');
    const hash = createHash('sha1').update(content).digest('hex');
    const isBinary = file.endsWith('.deb');
    this.#answer(`${isBinary ? 'binary' : 'package'}/${name}/`).result.push(
      isBinary ? { name, binary_version: version, source: 'origin', version: '7-1' } : { version },
    );
    const route = isBinary
      ? `origin/7-1/binfiles/${name}/${version}`
      : `${name}/${version}/srcfiles`;
    const { result, fileinfo } = this.#answer(`package/${route}?fileinfo=1`);
    result.push({ hash });
    fileinfo[hash] = [{ name: file }];
    this.files.set(`/snapshot/file/${hash}/data`, content);
  }

  #answer(route: string) {
    const path = `/snapshot/mr/${route}`;
    const answer = this.#answers.get(path) ?? { result: [], fileinfo: {} };
    this.#answers.set(path, answer);
    return answer;
  }

  #serve(path: string, response: ServerResponse): void {
    if (path.startsWith('/snapshot')) this.archiveRequests.push(path);
    if (this.intercept(path, response)) return;
    const answer = this.#answers.get(path);
    const body = answer ? JSON.stringify(answer) : this.files.get(path);
    if (this.files.has(`${path}/data`)) response.writeHead(302, { location: `${path}/data` }).end();
    else response.writeHead(body === undefined ? 404 : 200).end(body);
  }
}
