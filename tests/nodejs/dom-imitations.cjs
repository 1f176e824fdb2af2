/** Tests for Jest and Vitest, which pass the classes of their environment to `network().fetch`. */
module.exports = function define({ network, test, expect, runInNewContext }) {
  /** Resolves to the headers and the body that a server receives, with the boundary B. */
  async function sent(init, whileWaiting) {
    const web = network('web', { name: 'web' });
    try {
      const listener = await new web.TCPServerSocket('0.0.0.0', { localPort: 80 }).opened;
      const serve = async () => {
        const { readable, writable } = await (
          await listener.readable.getReader().read()
        ).value.opened;
        let text = '';
        for await (const chunk of readable) {
          text += String.fromCharCode(...chunk);
          const [, length, body] = /length: (\d+).*?\r\n\r\n(.*)/is.exec(text) ?? [];
          if (body?.length >= Number(length)) break;
        }
        if (whileWaiting) return whileWaiting();
        const reply = 'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nhi';
        await writable.getWriter().write(Uint8Array.from(reply, (each) => each.charCodeAt(0)));
        return text.replaceAll(/boundary=(.*)/.exec(text)?.[1] ?? 'B', 'B');
      };
      const fetching = web.fetch('http://web/', { method: 'POST', ...init });
      const [response, text] = await Promise.all([fetching, serve()]);
      expect(await response.text()).toBe('hi');
      return text;
    } finally {
      await web.leave();
    }
  }

  const bytes = new Uint8Array([0, 255]);
  const form = new FormData();
  form.append('a', 'b');
  form.append('c', new File([bytes], 'd.png', { type: 'image/png' }));
  const part = '--B\r\nContent-Disposition: form-data; name=';

  for (const [name, body, type, expected] of [
    [
      'FormData',
      form,
      'multipart/form-data; boundary=B',
      `${part}"a"\r\n\r\nb\r\n${part}"c"; filename="d.png"\r\nContent-Type: image/png\r\n\r\n\0\xff\r\n--B--\r\n`,
    ],
    ['Blob', new Blob([bytes], { type: 'image/png' }), 'image/png', '\0\xff'],
    ['File', new File(['text'], 'name'), undefined, 'text'],
    [
      'URLSearchParams',
      new URLSearchParams({ a: 'b c' }),
      'application/x-www-form-urlencoded;charset=UTF-8',
      'a=b+c',
    ],
    ['string', 'text', 'text/plain;charset=UTF-8', 'text'],
    ['view', runInNewContext('new Uint16Array([1, 2]).subarray(1)'), undefined, '\x02\0'],
    ['ArrayBuffer', runInNewContext('new ArrayBuffer(1)'), undefined, '\0'],
  ]) {
    test(`the body can be any ${name}`, async () => {
      const text = await sent({ body });
      expect(text.slice(text.indexOf('\r\n\r\n') + 4)).toBe(expected);
      expect(/^content-type: (.*)/im.exec(text)?.[1]).toBe(type);
    });
  }

  test('Headers are sent', async () => {
    const headers = new Headers({ 'Content-Type': 'own', Accept: 'own' });
    const text = await sent({ body: form, headers });
    expect(text.toLowerCase().match(/^(accept|content-type): own\r/gm)).toHaveLength(2);
  });

  test('an AbortSignal ends the request', async () => {
    const controller = new AbortController();
    const reason = new Error('deadline');
    const init = { body: 'text', signal: controller.signal };
    await expect(sent(init, () => controller.abort(reason))).rejects.toBe(reason);
    await expect(sent(init)).rejects.toBe(reason);
  });
};
