/** A stack with the `server.conf` of the reference page, asked as a bundle's page asks it. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { network } from 'backtab/node';
import { up } from 'backtab/stack';
import { root } from '../../../release/dist/files.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { blockOf } from '../../../tests/packages/docs/blocks.ts';
import { assumption } from '../../../tests/support/assumption.ts';

const project = new ServerProject();
after(() => project[Symbol.dispose]());
for (const name of ['php-8.4', 'nginx']) await project.install(name);

const documented = blockOf(join(root, 'docs/reference/php.md'), 'root /app/public').text;
const app = {
  'public/name.php': '<?= "$_SERVER[SERVER_NAME]:$_SERVER[SERVER_PORT]";',
  'public/self.php': '<?= file_get_contents("http://$_SERVER[HTTP_HOST]/name.php");',
  'public/old.php': `<?php for ($n = 1; $n <= $_GET['n']; $n++) trigger_error("notice $n.");
    header('Link: ' . str_repeat('a', 60000)); echo strlen($_SERVER['HTTP_COOKIE']);`,
};

const behindNginx = (server: string): object[] => [
  { name: 'php', server: 'php-8.4', options: { app, ini: { display_errors: false } } },
  { name: 'web', server: 'nginx', waitFor: ['php'], options: { server } },
];

async function site(hostname: string | undefined, nodes = behindNginx(documented)) {
  const file = join(project.directory, 'stack.json');
  writeFileSync(file, JSON.stringify({ open: 'web:80', hostname, nodes }));
  const stack = await up(file);
  const text = async (path: string, cookie = ''): Promise<string> => {
    const headers = { host: hostname ?? 'web', cookie };
    return await (await network(stack.network).fetch(`http://web/${path}`, { headers })).text();
  };
  return { stack, text, [Symbol.asyncDispose]: () => stack.stop() };
}

for (const hostname of [undefined, 'shop.test', 'localhost', '127.0.0.1']) {
  test(`PHP knows its name and requests itself, with the hostname ${hostname}`, async () => {
    await using web = await site(hostname);
    const answers = await Promise.all(Array.from({ length: 6 }, () => web.text('self.php')));
    assert.deepEqual([...new Set(answers)], [`${hostname ?? 'web'}:80`]);
  });
}

test("PHP's own web server does so too, if it has workers", async () => {
  const args = ['-S', 'shop.test:80', '-t', 'public'];
  const env = { PHP_CLI_SERVER_WORKERS: '8' };
  await using web = await site('shop.test', [
    { name: 'web', server: 'php-8.4', args, env, options: { app, port: 80 } },
  ]);
  assert.equal(await web.text('self.php'), 'shop.test:80');
});

const lastCounts = 'PHP takes the last of two FastCGI parameters, so that server_name counts';
test(assumption(lastCounts, 'ports/nginx/fastcgi.ts'), async () => {
  await using web = await site('shop.test', behindNginx(`server_name fixed.test; ${documented}`));
  assert.equal(await web.text('name.php'), 'fixed.test:80');
});

test("notices go only to PHP's log, and large headers pass in both directions", async () => {
  await using web = await site('shop.test');
  for (const count of [1, 70, 150, 1000, 5000])
    assert.equal(await web.text(`old.php?n=${count}`, 'a='.padEnd(30_000, 'b')), '30000');
  await web.stack.stop();
  assert.match(web.stack.logs('php'), /notice \d+\./);
  assert.doesNotMatch(web.stack.logs('web'), /notice \d+\./);
});
