/** A bundled application behaves like a web site. The same steps run against an ordinary server. */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, suite, test } from 'node:test';
import { startFreshBrowser } from '../../support/browser.ts';
import { browserSetting } from '../../support/settings.ts';
import { bundle, outsideUrl, plainUrl, publicUrl } from './application.ts';
import { becomes, Tab } from './tab.ts';

const demo = bundle();
const downloadPath = mkdtempSync(join(tmpdir(), 'backtab-downloads-'));
const fresh = await startFreshBrowser(browserSetting());
const context = await fresh.browser.createBrowserContext({
  downloadBehavior: { policy: 'allow', downloadPath },
});
afterEach(async () => {
  for (const page of await context.pages()) await page.close();
});
after(async () => {
  await fresh.close();
  rmSync(downloadPath, { recursive: true, force: true });
});

async function open(
  url: string,
  viewport = { width: 1280, height: 800 },
  owner = context,
): Promise<Tab> {
  const page = await owner.newPage();
  await page.setViewport(viewport);
  await page.evaluate((href) => void setTimeout(() => location.assign(href)), url);
  return new Tab(page, !url.startsWith(plainUrl));
}

/** Waits for a tab whose address ends like this. */
async function opened(end: string): Promise<Tab> {
  let found: Tab | undefined;
  await becomes(async () => {
    for (const page of await context.pages())
      if (String(await page.evaluate('location.href')).endsWith(end)) found = new Tab(page, false);
    return found && end;
  }, end);
  assert.ok(found);
  return found;
}

for (const kind of ['an ordinary server', 'a bundle']) {
  const visit = async (path = '/'): Promise<Tab> => {
    const tab = await open(kind === 'a bundle' ? `${demo}#${path}` : plainUrl + path.slice(1));
    await tab.shows(`GET ${path.replace(/#.*/, '')}`);
    return tab;
  };

  suite(kind, () => {
    test('a shared link and a reload keep the path, the query and the fragment', async () => {
      const request = `/%C3%A4%20%25/a%2Fb//c;d=+?q=%26%23+&next=/e?f`;
      const tab = await visit(`${request}#g#%C3%BC`);
      await tab.reload();
      await tab.shows(`GET ${request}`);
      await tab.isAt(`${request}#g#%C3%BC`, 'A page');
      assert.equal(await tab.evaluate('location.hash'), '#g#%C3%BC');
    });

    test('the address and the title follow, with one history entry for each step', async () => {
      const tab = await visit();
      const before = Number(await tab.evaluate('history.length'));
      await tab.click('<a href="/two?ä">a</a>');
      await tab.shows('GET /two?%C3%A4');
      await tab.run(`location.hash = 'part'`);
      await tab.isAt('/two?%C3%A4#part', 'Two');
      await tab.run(`history.pushState(null, '', '/pushed')`);
      await tab.isAt('/pushed', 'Two');
      await tab.run(`history.replaceState(null, '', '/replaced'); document.title = '<Three>'`);
      await tab.isAt('/replaced', '<Three>');
      await tab.run(`history.pushState({ n: 7 }, '', '/last')`);
      await tab.isAt('/last', '<Three>');
      assert.equal(await tab.evaluate('history.length'), before + 4);

      await tab.reload();
      await tab.shows('GET /last');
      assert.equal(await tab.evaluate('history.state.n'), 7);
      for (const [steps, path] of [
        [-1, '/replaced'],
        [-3, '/'],
        [3, '/replaced'],
      ] as const) {
        await tab.go(steps);
        await tab.isAt(path, 'A page');
        await becomes(() => tab.evaluate('document.readyState'), 'complete');
      }
      assert.equal(await tab.evaluate('history.length'), before + 4);
    });

    test("the nodes that a page's observer gets are instances of its own classes", async () => {
      const tab = await visit();
      const isOwn = `new Promise((resolve) => {
        new MutationObserver(([{ addedNodes }]) => resolve(addedNodes[0] instanceof HTMLElement))
          .observe(document.body, { childList: true });
        document.body.insertAdjacentHTML('beforeend', '<p>');
      })`;
      assert.equal(await tab.evaluate(isOwn), true);
    });

    test('the address follows a single-page app, and a page that is not HTML', async () => {
      const tab = await visit('/app');
      await tab.run(`history.pushState(null, '', '/app/7#a'); document.title = 'Seven'`);
      await tab.isAt('/app/7#a', 'Seven');
      await tab.reload();
      await tab.shows('GET /app/7');
      assert.equal(await tab.evaluate('location.pathname + location.hash'), '/app/7#a');
      await tab.click('<a href="/text">a</a>');
      await tab.shows('GET /text');
      await tab.isAt('/text', kind === 'a bundle' ? 'Demo' : '');
    });

    test("Back and Forward work after the browser's own reload", async () => {
      const tab = await visit();
      await tab.click('<a href="/two">a</a>');
      await tab.shows('GET /two');
      for (const [steps, before, next] of [
        [-1, '/two', '/'],
        [1, '/', '/two'],
      ] as const) {
        await tab.reloadByButton();
        await tab.shows(`GET ${before}`);
        await tab.go(steps);
        await tab.shows(`GET ${next}`);
      }
    });

    test('the keyboard needs no click, and each page gets its autofocus', async () => {
      const tab = await visit('/long');
      await tab.page.keyboard.press('PageDown');
      await becomes(() => tab.evaluate('scrollY > 0'), true);
      for (const path of ['/login?1', '/login?2']) {
        await tab.run(`location = '${path}'`);
        await tab.shows(`GET ${path}`);
        await becomes(() => tab.evaluate('document.activeElement.id'), 'user');
        if (kind === 'a bundle' && path.endsWith('2')) await tab.page.click('#toggle');
        await tab.page.keyboard.type('me');
        await becomes(() => tab.evaluate('user.value'), 'me');
      }
    });

    test('a reload keeps the scroll position', async () => {
      const tab = await visit('/long');
      const reloads = [() => tab.reloadByButton(), () => tab.reload()];
      if (kind === 'a bundle') reloads.push(() => tab.page.click('#reload'));
      for (const [index, reload] of reloads.entries()) {
        await tab.evaluate(`self.isOld = true; if (${index}) history.replaceState(null, '', '#end');
          scrollTo({ top: ${4000 + index}, behavior: 'instant' })`);
        await reload();
        await tab.shows('GET /long');
        await becomes(() => tab.evaluate('scrollY'), 4000 + index);
      }
    });

    test('a pop-up reaches its opener', async () => {
      const tab = await visit();
      await tab.run(`self.secret = 7; open('/two', 'picker', 'width=300')`);
      const popup = await opened('/two');
      await popup.shows('GET /two');
      assert.equal(await popup.evaluate('opener.secret'), 7);
    });

    test('Web Storage has only the keys and events of the application', async () => {
      const tab = await visit();
      await tab.evaluate(`seen = []; onstorage = (event) => seen.push(event.key, event.storageArea === sessionStorage);
        dispatchEvent(new StorageEvent('storage', { key: 'made', storageArea: sessionStorage }));
        document.body.prepend(Object.assign(document.createElement('iframe'), { src: '/framed' }))`);
      await becomes(
        () => tab.evaluate('frames[0].document.readyState + frames[0].document.title'),
        'completeFramed',
      );
      await tab.evaluate(
        `frames[0].eval("sessionStorage.a = 1; delete sessionStorage.a; Storage.prototype.setItem.call(sessionStorage, 'b', 2)")`,
      );
      await becomes(() => tab.evaluate('seen.join()'), 'made,true,a,true,a,true,b,true');
      const look = `it = sessionStorage; JSON.stringify([{ ...it }, it.length, it.key(0), it.key(1), it instanceof Storage, String(it), it.clear(), it.length])`;
      assert.equal(
        await tab.evaluate(look),
        '[{"b":"2"},1,"b",null,true,"[object Storage]",null,0]',
      );
    });

    test('links with "download" save files, and the page stays', async () => {
      const saved = (): string[] =>
        readdirSync(downloadPath).map((name) => {
          const text = readFileSync(join(downloadPath, name), 'utf8');
          return `${name}: ${text.replace(/^posts=\d+ | HTTP[^]*/g, '')}`;
        });
      const saves = async (file: string): Promise<void> => {
        await becomes(saved, [file]);
        for (const name of readdirSync(downloadPath)) rmSync(join(downloadPath, name));
      };
      const tab = await visit();
      await tab.evaluate(
        `self.stays = true; addEventListener('beforeunload', () => (stays = false))`,
      );
      await tab.click('<a download href="/table.csv?1" onclick="return false">a</a>');
      await tab.click('<a download href="/missing.html">a</a>');
      for (const [attributes, file] of [
        ['download href="/table.csv"', 'table.csv: a,b'],
        [`download="it's ä; (1).csv" href="table.csv#a"`, "it's ä; (1).csv: a,b"],
        ['download="ignored.csv" href="/named"', 'by server.csv: c,d'],
        ['download="moved.txt" href="/to-text" target="_blank"', 'moved.txt: GET /text.txt'],
      ] as const) {
        await tab.click(`<a ${attributes}>a</a>`);
        await saves(file);
      }
      const detached = `Object.assign(document.createElement('a'), { href: '/table', download: 'a.csv' }).click()`;
      await tab.run(detached);
      await saves('a.csv: a,b');
      assert.deepEqual(await tab.evaluate('[stays, frames.length]'), [true, 0]);
      await tab.isAt('/', 'A page');
      await tab.run(`location = '/strict'`);
      await tab.shows('GET /strict');
      await tab.run(detached);
      await saves('a.csv: a,b');
    });

    for (const path of ['/', '/app']) {
      test(`frames that a script fills load their files, and keep their HTML, at ${path}`, async () => {
        const tab = await visit(path);
        const content =
          '<p></p><i style="display: block; width: fit-content; content: url(/image.svg)">i</i>' +
          '<img src="/image.svg?1" onload="seen.push(this.naturalWidth)" onerror="seen.push(-1)">' +
          '<img srcset="image.svg?2 1x"><img src="/missing" onerror="this.title = \'failed\'">';
        const html = `<!doctype html><script>seen = []</script><link rel="stylesheet" href="/sheet.css">
          <style>b::before { display: block; content: url(/image.svg) }</style><script src="/script.js"></script>
          <script>seen.push(runs); fetch('/table').then((it) => it.text()).then((it) => (self.got = it))</script>
          <body contenteditable><b>b</b>${content}`;
        const add = `frame = document.body.appendChild(document.createElement('iframe'));`;
        const write = `inner.document.open(); inner.document.write(html); inner.document.close();`;
        for (const fill of [
          `${add} inner = frame.contentWindow; ${write}`,
          `${add} frame.srcdoc = html; inner = frame.contentWindow`,
          `${add} inner = frames[frames.length - 1]; inner.seen = [1];
           const page = inner.document, script = page.createElement('script');
           page.head.innerHTML = /<link[^]*style>/.exec(html)[0];
           page.body.innerHTML = '<b>b</b>' + content;
           script.onload = () => inner.fetch('/table').then((it) => it.text()).then((it) => (inner.got = it));
           page.head.append(Object.assign(script, { src: '/script.js' }))`,
          `inner = open(''); ${write}`,
        ]) {
          await tab.evaluate('self.inner = undefined');
          await tab.run(`const [html, content] = ${JSON.stringify([html, content])}; ${fill}`);
          const look = `[seen.join(), runs, got, getComputedStyle(document.querySelector('p')).color,
            ['p', 'b'].map((it) => parseInt(getComputedStyle(document.querySelector(it), '::before').height) > 0),
            [...document.images].slice(0, 2).map((it) => [it.complete, it.naturalWidth, it.offsetHeight].join()),
            document.querySelector('i').offsetWidth, document.body.innerHTML]`;
          await becomes(
            () => tab.evaluate(`JSON.parse(JSON.stringify(inner.eval(${JSON.stringify(look)})))`),
            [
              ...['1,9', 1, 'a,b', 'rgb(1, 2, 3)', [true, true], ['true,9,7', 'true,9,7']],
              9,
              `<b>b</b>${content.replace(/>$/, ' title="failed">')}`,
            ],
          ).catch((cause: unknown) => Promise.reject(new Error(`${fill}\n${String(cause)}`)));
        }
      });
    }

    test('a preview that is filled again still shows its images', async () => {
      const tab = await visit('/app');
      await tab.evaluate(`html = '<img src="/image.svg">'; 0`);
      for (const fill of [
        'frame.srcdoc = html',
        'frame.contentDocument.open(); frame.contentDocument.write(html); frame.contentDocument.close()',
      ]) {
        await tab.evaluate(
          `frame = document.body.appendChild(document.createElement('iframe')); 0`,
        );
        for (let round = 0; round < 3; round++) {
          await tab.evaluate(`old = frame.contentDocument.images[0]; ${fill}; 0`);
          const width = '(now = frame.contentDocument.images[0]) !== old && now.offsetWidth';
          await becomes(() => tab.evaluate(width), 9);
        }
      }
    });

    test('a frame with srcdoc is shown under a policy that forbids frames of the site', async () => {
      const tab = await visit('/strict-app');
      await tab.run(`frame = Object.assign(document.createElement('iframe'), { srcdoc: 'text' });
        document.body.append(frame)`);
      await becomes(() => tab.evaluate('frame.contentDocument.body.textContent'), 'text');
    });

    test('images in a written frame keep their aspect ratio', async () => {
      const tab = await visit();
      const images = ['width="90"', 'height="70"', 'width="18" height="70"', 'style="width: 50%"']
        .concat('width="900" height="700" style="max-width: 45px; height: auto"', '')
        .map((attributes) => `<img alt="a" src="/image.svg" ${attributes}>`);
      for (const doctype of ['', '<!doctype html>']) {
        const html = `${doctype}<div style="width: 180px">${images.join('')}</div>`;
        await tab.run(`inner = document.body.appendChild(document.createElement('iframe')).contentDocument;
          inner.write(${JSON.stringify(html)}); inner.close()`);
        const sizes = (): Promise<unknown> =>
          tab.evaluate(`[...inner.images].map((it) => it.width + 'x' + it.height).join()`);
        await becomes(sizes, '90x70,90x70,18x70,90x70,45x35,9x7');
        await tab.evaluate('inner.images[5].width = 18');
        await becomes(sizes, '90x70,90x70,18x70,90x70,45x35,18x14');
      }
    });

    test('a written frame shows images under a policy that forbids blobs', async () => {
      const tab = await visit('/strict');
      await tab.run(`self.inner = open(''); inner.document.write('<img src="/image.svg">')`);
      await becomes(() => tab.evaluate('inner.document.images[0].naturalWidth'), 9);
    });

    test('links, forms, redirects and scripts lead to a site that forbids frames', async () => {
      const form = (attributes: string): string =>
        `<form ${attributes}><input name="a" value="ä"><button name="b" value="2"></button></form>`;
      let tab = await visit('/two');
      for (const [html, request, body = ''] of [
        [`<a href="${outsideUrl}link">a</a>`, 'GET /link'],
        [`<a href="${outsideUrl}top" target="_top">a</a>`, 'GET /top'],
        [`<button onclick="location = '${outsideUrl}assigned'"></button>`, 'GET /assigned'],
        [`<button onclick="window.open('${outsideUrl}opened', '_top')"></button>`, 'GET /opened'],
        ['<a href="/to-outside">a</a>', 'GET /redirected'],
        [form('method="post" action="/to-outside"'), 'GET /redirected'],
        [form(`action="${outsideUrl}get"`), 'GET /get?a=%C3%A4&b=2'],
        [
          form(`method="post" action="${outsideUrl}post" target="_top"`),
          'POST /post',
          'a=%C3%A4&b=2',
        ],
      ] as const) {
        // In Firefox, only this counts as the visitor's click.
        await tab.page.mouse.click(400, 700);
        await tab.click(html);
        const outside = await opened(outsideUrl + request.replace(/^.* \//, ''));
        await outside.shows(request);
        const seen = `[opener, document.body.textContent.split('\\n\\n')[1]]`;
        assert.deepEqual(await outside.evaluate(seen), [null, body]);
        await outside.page.close();
        if (kind !== 'a bundle') tab = await visit('/two');
        await tab.shows('GET /two');
        await tab.isAt('/two', 'Two');
      }
    });

    test('links that the application handles, and its own frames, open no tab', async () => {
      const tab = await visit();
      await tab.evaluate(`addEventListener('click', (event) => event.target.id && event.preventDefault());
        navigation.addEventListener('navigate', (event) => event.sourceElement?.title && event.preventDefault())`);
      await tab.click(`<a id="own" href="${outsideUrl}">a</a>`);
      await tab.click(`<a title="own" href="${outsideUrl}">a</a>`);
      await tab.run(
        `document.body.prepend(Object.assign(document.createElement('iframe'), { src: '/to-image' }))`,
      );
      await becomes(() => tab.evaluate(`document.querySelector('iframe').contentDocument`), null);
      assert.equal((await context.pages()).length, 1);
      await tab.shows('GET /');
    });
  });
}

suite("a bundle's page", () => {
  test('an address cannot lead the frame out of the site, and can be edited', async () => {
    const tab = await open(`${demo}#/../../../../index.html`);
    await tab.shows('GET /index.html');
    for (const [fragment, path] of [
      [outsideUrl, '/'],
      ['/a/%2e%2E/.%2e/..\\..\\b', '/b'],
      ['javascript:document.write(1)', '/'],
      ['//outside.localhost/c', '//outside.localhost/c'],
      ['/.backtab-blob?blob:a', '/'],
      ['/two', '/two'],
    ]) {
      await tab.page.evaluate(`location.hash = ${JSON.stringify(fragment)}`);
      await tab.shows(`GET ${path}`);
    }
    await tab.go(-1);
    await tab.shows('GET /');
    await tab.go(1);
    await tab.shows('GET /two');
  });

  test('an edited address wins over a simultaneous change of the page', async () => {
    const tab = await open(demo);
    await tab.shows('GET /');
    await tab.page.evaluate(`location.hash = '/two'; frames[0].history.replaceState(1, '')`);
    await tab.isAt('/two', 'Two');
  });

  test('a reload and the history do not repeat a POST', async () => {
    const first = await open(demo);
    await first.shows('GET /');
    // Its reload leaves the servers running.
    const tab = await open(demo);
    await tab.shows('GET /');
    const posts = async (): Promise<number> =>
      Number(await tab.evaluate(String.raw`/posts=(\d+)/.exec(document.body.textContent)[1]`));
    const before = await posts();
    for (const action of ['/sent', '/text']) {
      await tab.click(`<form method="post" action="${action}"><button></button></form>`);
      await tab.shows(`POST ${action}`);
      await tab.reload();
      await tab.shows(`GET ${action}`);
      await tab.go(-1);
      await tab.shows('GET /');
    }
    await tab.run('document.forms[0].submit()');
    await tab.shows('POST /sent');
    assert.equal(await posts(), before + 3);
    await tab.go(-1);
    await tab.shows('GET /');
    await tab.go(1);
    await tab.shows('GET /sent');
    assert.equal(await posts(), before + 3);
  });

  test('a tab that takes over the servers keeps its page and its form', async () => {
    const first = await open(demo);
    await first.shows('GET /');
    const tab = await open(`${demo}#/form`);
    await tab.shows('GET /form');
    await tab.evaluate(`document.forms[0].a.value = 'half'`);
    await first.page.close();
    const isReady = `document.querySelector('#loading').hidden && !!document.querySelector('[data-state=running]')`;
    await becomes(() => tab.page.evaluate(isReady), true);
    await tab.run('document.forms[0].submit()');
    await tab.shows('POST /sent');
    assert.match(String(await tab.evaluate('document.body.textContent')), /a=half$/);
  });

  test('a bookmark of a node URL leads to the demo when that is closed', async () => {
    const first = await open(demo);
    await first.shows('GET /');
    await first.click('<a href="/two?a=%23#b" target="_blank">a</a>');
    const own = await opened('/two?a=%23#b');
    await own.shows('GET /two?a=%23');
    const bookmark = String(await own.evaluate('location.href'));
    await first.page.close();
    await becomes(
      () =>
        own.evaluate(
          'navigator.locks.query().then(({ held }) => held.some(({ name }) => name.includes("scripts")))',
        ),
      false,
    );
    const tab = await open(bookmark);
    await tab.shows('GET /two?a=%23');
    await tab.isAt('/two?a=%23#b', 'Two');
  });

  test('a tab that the browser blocks is offered as a button', async () => {
    const tab = await open(demo);
    await tab.shows('GET /');
    // Browsers under test allow all pop-ups.
    await tab.page.evaluate('self.allowed = open; self.open = () => null; 0');
    await tab.run(`location = '${outsideUrl}later'`);
    await tab.page.waitForSelector('#outside:not([hidden])');
    await tab.page.evaluate('self.open = allowed; 0');
    await tab.page.click('#follow');
    await (await opened('/later')).shows('GET /later');
  });

  test('a page that leaves by itself is not shown again, which would repeat that', async () => {
    const tab = await open(demo);
    await tab.shows('GET /');
    // In Chromium, each script of a test counts as a click.
    await tab.page.evaluate(
      `Object.defineProperty(navigator, 'userActivation', { value: { isActive: false } }); 0`,
    );
    await tab.run(`location = '/to-outside'`);
    await (await opened('/redirected')).shows('GET /redirected');
    await tab.isAt('/to-outside', 'Another site');
  });

  test('a redirect to the same path of the web host ends there', async () => {
    const tab = await open(`${publicUrl}${new URL(demo).pathname.slice(1)}#/to-host/`);
    await tab.isAt('/to-host/', 'Host');
  });

  test("only the server's links with the web host's name lead there", async () => {
    const home = publicUrl + new URL(demo).pathname.slice(1);
    const tab = await open(home);
    const follow = async (): Promise<void> => {
      await tab.page.mouse.click(400, 700);
      await tab.page.evaluate('frames[0].document.links[0].click()');
      const { page } = await opened(`${publicUrl}docs/`);
      await becomes(() => page.title(), 'Docs');
      await page.close();
    };
    await tab.shows('GET /');
    await tab.evaluate(
      `fetch('/host-link').then(async (it) => { document.body.innerHTML = await it.text() })`,
    );
    await follow();
    await tab.run(
      `Object.assign(document.createElement('a'), { href: origin + '/docs/' }).click()`,
    );
    await tab.shows('GET /docs/');
    for (const path of ['/host-link', '/scriptless-link']) {
      await tab.page.evaluate(`location.hash = '${path}'`);
      const text = `document.querySelector('[aria-busy=true]') ?? frames[0].document.body.textContent`;
      await becomes(() => tab.page.evaluate(`(${text}).includes('GET ${path}')`), true);
      assert.doesNotMatch(String(await tab.page.evaluate(text)), /Referer/);
      await follow();
    }
    await tab.page.evaluate(`location.hash = '/to-stored'`);
    await tab.isAt('/two', 'Two');
    await tab.page.evaluate(`location.hash = '/to-docs'`);
    await tab.isAt('/docs/', 'Docs');
  });

  const visible = (tab: Tab): Promise<unknown> =>
    tab.page.evaluate(`['header', '#address', '#nodes', '#more', '#problem']
      .filter((it) => document.querySelector(it).checkVisibility()).join(' ')`);
  const size = (tab: Tab): Promise<unknown> => tab.evaluate('[innerWidth, innerHeight]');

  test('the site has the screen of a phone', async () => {
    const tab = await open(demo, { width: 390, height: 664 });
    await tab.shows('GET /');
    assert.deepEqual(await size(tab), [390, 664]);
    await tab.page.setViewport({ width: 1280, height: 800 });
    await becomes(() => visible(tab), 'header #address #nodes');
  });

  test("the logs leave the site 1,024 pixels of a laptop's screen", async () => {
    const tab = await open(demo);
    await tab.shows('GET /');
    assert.equal(await visible(tab), 'header #address #nodes');
    for (const [width, left] of [
      [1024, 1024],
      [1279, 1279],
      [1280, 1024],
      [1536, 1024],
    ] as const) {
      await tab.page.setViewport({ width, height: 720 });
      await becomes(() => tab.evaluate('innerWidth'), left);
      assert.equal(await visible(tab), 'header #address #nodes');
    }
  });

  test('printing gives the sheets of an ordinary server, and leaves the page as it was', async (t) => {
    // Puppeteer takes the document that Firefox prints for a tab that never closes.
    const own = await fresh.browser.createBrowserContext();
    t.after(() => own.close());
    const sheets: number[] = [];
    for (const url of [`${plainUrl}long`, `${demo}#/long`]) {
      const tab = await open(url, undefined, own);
      await tab.shows('GET /long');
      await tab.evaluate(`scrollTo({ top: 500, behavior: 'instant' });
        onbeforeprint = () => end.after(end.cloneNode(true)); 0`);
      sheets.push(await tab.print());
      const state = `[scrollY, top.loads, top.document.querySelectorAll('body').length, document.hasFocus()]`;
      await becomes(() => tab.evaluate(state), [500, 1, 1, true]);
    }
    assert.ok(Math.min(...sheets) > 5);
    assert.equal(sheets[1], sheets[0]);
  });

  test("Ctrl+P prints the site's own window, unless the application takes that key", async () => {
    const tab = await open(demo);
    await tab.shows('GET /');
    await tab.evaluate(`seen = []; print = () => seen.push('printed');
      onkeydown = ({ key }) => key !== 'p' || seen.push(key) > 1; 0`);
    await tab.page.keyboard.down('Control');
    await tab.page.keyboard.type('pp');
    await tab.page.keyboard.up('Control');
    await becomes(() => tab.evaluate('seen.join()'), 'p,p,printed');
  });

  test('Reset deletes the storage that the application has created, and no other', async () => {
    const create = (name: string): string => `(async () => {
      localStorage.${name} = 1; sessionStorage.setItem('${name}', 1);
      await new Promise((done) => (indexedDB.open('${name}').onsuccess = ({ target }) => done(self.db = target.result)));
      await caches.open('${name}');
      await navigator.storageBuckets?.open('${name}');
      const root = await navigator.storage.getDirectory();
      await (await root.getDirectoryHandle('${name}', { create: true })).getFileHandle('a', { create: true });
    })()`;
    const neighbor = await open(bundle());
    await neighbor.shows('GET /');
    // A bundle's own page is like any other of the host.
    await neighbor.page.evaluate(create('older'));
    const tab = await open(demo);
    await tab.shows('GET /');
    assert.equal(await tab.evaluate('localStorage.older'), '1');
    for (const name of ['older', 'own', 'shared']) await tab.evaluate(create(name));
    await tab.evaluate(`localStorage.own = localStorage.host = localStorage.neighbor = 2;
      document.cookie = 'kept=1';
      onpagehide = () => (localStorage.draft = 1);
      document.body.appendChild(document.createElement('iframe')).contentWindow.localStorage.framed = 1`);
    for (const args of [
      `'/worker.js', { name: 'classic' }`,
      `URL.createObjectURL(new Blob(['importScripts(origin + "/worker.js")'])), { name: 'blob' }`,
      `'/importer.js', { name: 'module', type: 'module' }`,
    ]) {
      await tab.evaluate(`isStrict = undefined; worker = new Worker(${args});
        worker.onmessage = worker.onerror = (event) => (isStrict = event.data ?? event.message ?? 'failed'); 0`);
      await becomes(async () => [args, await tab.evaluate('isStrict')], [args, true]);
    }
    await tab.click('<a href="/two" target="_blank">a</a>');
    const second = await opened('/two');
    await second.shows('GET /two');
    await second.evaluate(create('second'));
    await neighbor.page.evaluate(create('host'));
    for (const name of ['shared', 'neighbor']) await neighbor.evaluate(create(name));
    const noted = `caches.match('/?kind=file&name=neighbor').then(Boolean)`;
    await becomes(() => neighbor.page.evaluate(noted), true);

    await tab.page.bringToFront();
    await tab.evaluate('self.isOld = true; top.confirm = (text) => (top.asked = text); 0');
    await tab.page.click('#reset');
    await tab.shows('GET /');
    assert.match(String(await tab.page.evaluate('asked')), /Cookies stay.* older .* other sites/);
    const lists = await tab.evaluate(`(async () => [
      Object.keys(localStorage), (await indexedDB.databases()).map(({ name }) => name), await caches.keys(),
      await (navigator.storageBuckets ?? caches).keys(), await Array.fromAsync((await navigator.storage.getDirectory()).keys()),
    ].map((names) => names.filter((name) => !name.startsWith('backtab')).sort().join()).join(' '))()`);
    assert.equal(lists, Array(5).fill('host,neighbor,older,shared').join(' '));
    for (const each of [tab, second])
      await becomes(() => each.evaluate('sessionStorage.length'), 0);
    assert.equal(await tab.evaluate('document.cookie'), 'kept=1');
  });

  test('the author can name the first page, and hide the bar and the logs', async () => {
    const tab = await open(bundle({ open: 'web:80/two?ä b', bar: false }));
    await tab.shows('GET /two?%C3%A4%20b');
    assert.deepEqual(await size(tab), [1280, 800]);
    await tab.click('<a href="/">a</a>');
    await tab.shows('GET /');
    await tab.reload();
    await tab.shows('GET /');
    await tab.page.click('#more');
    assert.equal(await visible(tab), 'header #address #more');
    await tab.page.evaluate('self.confirm = () => true; 0');
    await tab.page.click('#reset');
    await tab.shows('GET /two?%C3%A4%20b');

    const quiet = await open(bundle({ logs: false }));
    await quiet.shows('GET /');
    assert.equal(await visible(quiet), 'header #address');
  });

  test('a failed start shows its cause and Reset, although they were hidden', async () => {
    const tab = await open(bundle({ bar: false, logs: false }, '/none'));
    await becomes(() => visible(tab), 'header #nodes #problem');
    await becomes(
      () => tab.page.evaluate('/no such directory/.test(document.body.innerText)'),
      true,
    );
  });
});

test('a bundle recovers when another page has removed its service worker', async () => {
  const tab = await open(demo);
  await tab.shows('GET /');
  await tab.page.evaluate(async () => {
    for (const each of await navigator.serviceWorker.getRegistrations()) await each.unregister();
  });
  await tab.click('<a href="/two">a</a>');
  await tab.shows('GET /two');
  const log = `document.querySelector('#nodes').textContent`;
  await becomes(() => tab.page.evaluate(`${log}.includes('has removed the service worker')`), true);
});
