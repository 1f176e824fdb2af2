/** What the check finds in projects and in installed libraries. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zipSync } from 'fflate';
import { linesOf, verdictOf } from './findings.ts';
import {
  BINARY,
  installed,
  plain,
  PURE,
  reportsFor,
  samples,
  statusesFor,
  uvPackage,
  type Files,
  type Settings,
} from './testing.ts';

const textFor = async (files: Files, settings?: Settings): Promise<string> =>
  (await reportsFor(files, settings)).flatMap(linesOf).join('\n');
const listing = (text: string): Files => ({ 'requirements.txt': text });

test('a requirements file gives the same result in each encoding and with each line ending', async () => {
  const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');
  const crlf = (text: string): string => text.replaceAll('\n', '\r\n');
  const forms = [
    String,
    crlf,
    (text: string) => `\uFEFF${text}`,
    (text: string) => utf16(crlf(text)),
    (text: string) => utf16(text).swap16(),
  ];
  for (const form of forms) {
    const files = Object.fromEntries(
      Object.entries(samples.pip).map(([name, text]) => [name, form(text)]),
    );
    assert.deepEqual(await statusesFor(files), {
      ...{ pillow: 'conflict', 'rpds-py': 'built in', 'py-yaml-ok': 'unchecked', six: 'unchecked' },
      ...{ lxml: 'missing', tool: 'missing', orjson: 'missing', 'requirements.txt:16': 'unknown' },
    });
  }
  assert.match(await textFor(samples.pip), /pillow 11\.1\.0 +pins\.txt:1 needs pillow <11; allow /);
});

test('uv.lock gives the indirect dependencies, unless it is out of date', async () => {
  const main = {
    both: 'optional',
    native: 'missing',
    source: 'unknown',
    pillow: 'replaced',
    stale: 'unchecked',
    'pydantic-core': 'conflict',
  };
  assert.deepEqual(await statusesFor(samples.uv), main);
  const parts = { extras: ['ALL'], groups: ['dev.tools'] };
  assert.deepEqual(await statusesFor(samples.uv, parts), {
    ...main,
    numpy: 'missing',
    orjson: 'missing',
  });
  assert.match(
    await textFor(samples.uv),
    /\(for web\[fast\]\)[^]*Not included: --extra all, --extra plot/,
  );
});

test('a workspace of uv is checked from its root and from a member', async () => {
  const member = '[[package]]\nname = "shop"\nsource = { editable = "apps/shop" }\n';
  const files = {
    'pyproject.toml': 'tool.uv.workspace.members = ["apps/*"]',
    'uv.lock': `${samples.uv['uv.lock']}\n${member}`,
    'apps/shop/pyproject.toml': samples.uv['pyproject.toml'],
  };
  for (const path of ['.', 'apps/shop'])
    assert.deepEqual(await statusesFor(files, { path }), await statusesFor(samples.uv));
});

test('uv.lock has the releases of the chosen parts, if parts exclude each other', async () => {
  const engine = (version: string, marker: string): string =>
    `{ name = "engine", version = "${version}", marker = "${marker}" }`;
  const [fast, old] = ['extra-7-my-shop-fast', 'group-7-my-shop-old'];
  const files = {
    'pyproject.toml': `project = { name = "My_Shop", dependencies = ["web"], optional-dependencies.fast = [] }
dependency-groups.old = []`,
    'uv.lock': [
      'version = 1',
      'conflicts = [[{ package = "my-shop", extra = "fast" }, { package = "my-shop", group = "old" }]]',
      '[[package]]\nname = "my-shop"\nsource.virtual = "."\ndependencies = [{ name = "web" }]',
      uvPackage('engine', '1', []),
      uvPackage('engine', '2', [BINARY]),
      uvPackage('engine', '3', [BINARY, PURE]),
      uvPackage('web', '1', [PURE]),
      `dependencies = [${engine('1', `extra == '${old}'`)}, ${engine('2', `extra == '${fast}'`)},`,
      `${engine('3', `extra != '${old}' and extra != '${fast}'`)}]`,
    ].join('\n'),
  };
  assert.deepEqual(await statusesFor(files), { engine: 'optional' });
  assert.deepEqual(await statusesFor(files, { extras: ['fast'] }), { engine: 'missing' });
  assert.deepEqual(await statusesFor(files, { groups: ['old'] }), { engine: 'unknown' });
  await assert.rejects(reportsFor(files, { extras: ['fast'], groups: ['old'] }), {
    message: /the extra fast and the group old exclude each other; /,
  });
});

test("Poetry's groups and extras can include others", async () => {
  const files = {
    'pyproject.toml': `[tool.poetry]
dependencies.web = { version = "*", extras = ["all", "added", "elsewhere"] }
dependencies.torch = { version = "*", markers = "extra == 'gpu'" }
extras.gpu = ["torch"]
group.dev.include-groups = ["Unit_Tests", "main"]
group.unit-tests = { include-groups = ["dev"], dependencies.numpy = "*" }`,
    'poetry.lock': `[[package]]
name = "web"
version = "1"
files = [{ file = "web-1-${PURE}.whl" }]
dependencies.orjson = { version = "*", optional = true, markers = 'extra == "fast"' }
extras = { all = ["web[fast]"], fast = ["orjson (>=3)"], added = ["a"], elsewhere = ["a ; os_name == 'nt'"] }
[[package]]
name = "web"
version = "2"
python-versions = ">=3.14"`,
  };
  const main = { orjson: 'missing', 'web[added]': 'unchecked' };
  assert.deepEqual(await statusesFor(files), main);
  assert.deepEqual(await statusesFor(files, { extras: ['gpu'], groups: ['dev'] }), {
    ...main,
    numpy: 'missing',
    torch: 'missing',
  });
});

test("Poetry's tables and its lock file", async () => {
  const main = { Python: 'conflict', pillow: 'built in', 'rpds-py': 'conflict', native: 'missing' };
  assert.deepEqual(await statusesFor(samples.poetry), main);
  const parts = { extras: ['plot'], groups: ['dev'] };
  assert.deepEqual(await statusesFor(samples.poetry, parts), {
    ...main,
    numpy: 'missing',
    orjson: 'missing',
  });
});

test('the libraries that uv leaves out are no problem', async () => {
  const text = `project.dependencies = ["numpy", "scipy", "pillow>=12"]
[tool.uv]
exclude-dependencies = ["NumPy", { package.name = "a", dependencies = ["pillow"] }]
override-dependencies = ["scipy; os_name == 'nt'", "pillow<1; os_name == 'nt'", "pillow<12"]`;
  assert.deepEqual(await statusesFor({ 'pyproject.toml': text }), { pillow: 'built in' });
  const nested = { ...listing('./a'), 'a/pyproject.toml': text };
  assert.equal((await statusesFor(nested))['numpy'], 'missing');
});

test("a workspace's exclusions are those of its root", async () => {
  const excluding = (name: string): string => `tool.uv.exclude-dependencies = ["${name}"]`;
  const files = {
    'pyproject.toml': `tool.uv.workspace.members = ["m"]\n${excluding('scipy')}`,
    'm/pyproject.toml': `project = { name = "m", dependencies = ["numpy", "scipy"] }\n${excluding('numpy')}`,
    'uv.lock': 'version = 1\n[[package]]\nname = "m"\nsource.editable = "m"',
  };
  assert.deepEqual(await statusesFor(files, { path: 'm' }), { numpy: 'missing' });
});

test('a marker sees an extra that another one includes', async () => {
  const files = {
    'pyproject.toml': `[project]\nname = "a"\ndependencies = ["numpy; extra == 'gpu'"]
optional-dependencies = { gpu = [], all = ["a[gpu]"] }`,
  };
  assert.deepEqual(await statusesFor(files), {});
  assert.deepEqual(await statusesFor(files, { extras: ['all'] }), { numpy: 'missing' });
});

test('what only a build knows is unknown, unless it comes from a file', async () => {
  const head = '[project]\nname = "a"\ndynamic = ["dependencies"]\n';
  assert.deepEqual(await statusesFor({ 'pyproject.toml': head }), { 'pyproject.toml': 'unknown' });
  const rust = { 'pyproject.toml': 'project.name = "a"\nbuild-system.requires = ["maturin"]' };
  assert.deepEqual(await statusesFor(rust), { 'pyproject.toml': 'unknown' });
  const files = {
    'pyproject.toml': `${head}[tool.setuptools.dynamic]\ndependencies.file = "a.in"`,
    'a.in': 'numpy',
  };
  assert.deepEqual(await statusesFor(files), { numpy: 'missing' });
});

test('without a lock file, only well-known dependencies are found, and the rest is undecided', async () => {
  assert.match(
    await textFor(listing('FastAPI'), { python: plain }),
    /missing +pydantic-core .*\(for pydantic\); use @backtab\/python-3\.13-full,/,
  );
  for (const [text, status] of [
    ['fastapi', 'built in'],
    ['fastapi\npydantic>=2.7,<2.12', 'conflict'],
    ['pydantic\npydantic_core==2.23.4', 'conflict'],
    ['fastapi\npydantic<2', undefined],
    ['fastapi==0.95.2', undefined],
  ] as const)
    assert.equal((await statusesFor(listing(text)))['pydantic-core'], status, text);
  const verdicts = async (text: string): Promise<string[]> =>
    (await reportsFor(listing(text))).map(verdictOf);
  assert.deepEqual(await verdicts('pillow\npsycopg'), ['fits']);
  assert.deepEqual(await verdicts(''), ['undecided']);
  assert.deepEqual(await verdicts('pillow\nunheard-of'), ['undecided']);
});

test('a well-known pure library is decided, but only in the forms that are known', async () => {
  const cases = {
    fits: [
      'Flask\ngunicorn',
      'gunicorn==27.0.1',
      'celery==5.4.0\nclick-repl==0.3.0',
      'Django~=5.2\nPyYAML',
      'Flask_SQLAlchemy',
      'uvicorn[standard]',
    ],
    undecided: [
      ...['Django<2', 'Django>=99', 'flask\nJinja2==2.7', 'celery[zstd]', 'flask\nflask[other]'],
      'flask @ git+https://example.com/fork',
    ],
    fails: ['django[argon2]', 'sqlalchemy[asyncio]', 'fastapi', 'pyjwt[crypto]'],
  };
  for (const [verdict, texts] of Object.entries(cases)) {
    for (const text of texts) {
      const reports = await reportsFor(listing(text), { python: plain });
      assert.deepEqual(reports.map(verdictOf), [verdict], text);
    }
  }
  assert.match(await textFor(listing('fastapi\nuvicorn')), /No problem found/);
});

test("the guide's replacements are named", async () => {
  for (const [text, advice] of [
    [
      'asyncpg',
      /use psycopg with @backtab\/python-3\.13-full in its place, .*postgresql\+psycopg:/,
    ],
    ['psycopg2==2.8.6', /conflict .*write psycopg2-binary/],
    ['mysqlclient', /use PyMySQL .*install_as_MySQLdb/],
    ['orjson', /JSONResponse/],
    ['uvicorn\nuvloop', /if it does, use asyncio/],
  ] as const)
    assert.match(await textFor(listing(text), { python: plain }), advice);
  assert.match(await textFor(listing('asyncpg')), /use psycopg in its place/);
});

test('a compiled library is no problem if its user does without it', async () => {
  for (const [text, name, status] of [
    ['uvicorn[standard]', 'uvloop', 'optional'],
    ['uvicorn\nuvloop', 'uvloop', 'unknown'],
    ['uvloop', 'uvloop', 'missing'],
    ['sqlalchemy[asyncio]', 'greenlet', 'missing'],
    ['django\npsycopg[binary]', 'psycopg', 'optional'],
    ['psycopg[binary]', 'psycopg', 'missing'],
    ['psycopg2-binary==2.9.9', 'psycopg2-binary', 'replaced'],
    ['psycopg2-binary<2.9', 'psycopg2-binary', 'conflict'],
  ] as const)
    assert.equal((await statusesFor(listing(text), { python: plain }))[name], status, text);
  const wagtail = {
    ...installed('wagtail', '7', {}, ['willow[heif]']),
    ...installed('willow', '1', {}, ['pillow-heif; extra == "heif"']),
    ...installed('pillow_heif', '1', { '_pillow_heif.cpython-313-x86_64-linux-gnu.so': '' }),
  };
  assert.deepEqual(await statusesFor(wagtail), { 'pillow-heif': 'optional' });
});

test('composer.json and its lock file', async () => {
  const main = {
    ...{
      php: 'conflict',
      'php-64bit': 'missing',
      'ext-pdo': 'built in',
      'ext-intl': 'missing',
      'ext-mbstring': 'optional',
    },
    ...{ 'lib-pcre': 'built in', 'lib-gd-libpng': 'unknown', 'a/stale': 'unchecked' },
  };
  assert.deepEqual(await statusesFor(samples.composer), main);
  assert.deepEqual(await statusesFor(samples.composer, { groups: ['dev'] }), {
    ...main,
    'ext-xdebug': 'missing',
    'ext-gd': 'conflict',
  });
  assert.match(
    await textFor(samples.composer),
    /a\/web needs 8\.1 - 8\.3[^]*whatever config\.platform says.*use @backtab\/php-8\.4-full/,
  );
  const alone = {
    require: { 'ext-ctype': '*', 'symfony/polyfill-ctype': '*' },
    config: { platform: { php: '8.5.0' } },
  };
  assert.deepEqual(await statusesFor({ 'composer.json': JSON.stringify(alone) }), {
    ...{
      'ext-ctype': 'unknown',
      'symfony/polyfill-ctype': 'unchecked',
      'config.platform.php': 'unknown',
    },
  });
});

test('without composer.lock, the installed packages count', async () => {
  const packages = ['a', 'b'].map((name) => ({
    name: `x/${name}`,
    require: { [`ext-${name}`]: '*' },
  }));
  const statuses = (list: object, groups: string[] = []): Promise<object> =>
    statusesFor(
      {
        'composer.json': '{"require": {"x/a": "*"}, "config": {"vendor-dir": "lib"}}',
        'lib/composer/installed.json': JSON.stringify(list),
      },
      { groups },
    );
  const current = { packages, 'dev-package-names': ['x/b'] };
  assert.deepEqual(await statuses(current), { 'ext-a': 'missing' });
  for (const all of [await statuses(current, ['dev']), await statuses(packages)])
    assert.deepEqual(all, { 'ext-a': 'missing', 'ext-b': 'missing' });
});

test('a PHP application without composer.json is undecided, and its libraries still count', async () => {
  assert.match(await textFor({ 'index.php': '' }), /built-in extensions: .*pdo[^]*Undecided/);
  const packages = [{ name: 'x/a', require: { 'ext-a': '*' } }];
  assert.deepEqual(
    await statusesFor({ 'vendor/composer/installed.json': JSON.stringify({ packages }) }),
    { 'ext-a': 'missing', 'composer.json': 'unknown' },
  );
});

test('installed libraries are judged by their modules and their metadata', async () => {
  const so = (stem: string): Files => ({ [`${stem}.cpython-313-x86_64-linux-gnu.so`]: '' });
  const guarded = 'try:\n from ._c import x\nexcept ImportError:\n x = 1';
  const files = {
    ...installed('needs_it', '1', { 'needs/__init__.py': 'from ._c import x', ...so('needs/_c') }),
    ...installed('guarded', '1', { 'guarded/__init__.py': guarded, ...so('guarded/_c') }),
    ...installed('mypyc', '1', { 'both.py': '', ...so('both'), ...so('81d2__mypyc') }),
    ...installed('PyYAML', '6', so('yaml/_yaml')),
    ...installed('linked', '1', { ...so('linked/_c'), 'linked/_c.cpython-313.so': '' }),
    ...installed('for_ctypes', '1', { 'for_ctypes/liba.so': '' }),
    ...installed('pillow', '12.0.0', so('PIL/_imaging')),
    ...installed('pydantic', '2.9.2', {}, [
      'pydantic-core==2.23.4',
      'absent',
      'numpy; extra == "a"',
      'in valid',
    ]),
    ...{ 'nameless/__init__.py': '', ...so('nameless/_c') },
  };
  assert.deepEqual(await statusesFor(files), {
    ...{
      'needs-it': 'missing',
      guarded: 'optional',
      mypyc: 'optional',
      pyyaml: 'optional',
      linked: 'optional',
    },
    ...{
      'for-ctypes': 'missing',
      pillow: 'replaced',
      'pydantic-core': 'conflict',
      absent: 'unknown',
      nameless: 'missing',
    },
  });
  assert.match(await textFor(files), /needs\._c will not load/);
  const wheel = (library: Files): Uint8Array =>
    zipSync(
      Object.fromEntries(Object.entries(library).map(([path, text]) => [path, Buffer.from(text)])),
    );
  const wheels = {
    'a.whl': wheel(installed('PyYAML', '6', so('yaml/_yaml'))),
    'b.whl': wheel(installed('pillow', '11.1.0', so('PIL/_imaging'))),
  };
  assert.deepEqual(await statusesFor(wheels), { pyyaml: 'missing', pillow: 'built in' });
});

test('a project does not pass because its libraries were overlooked', async () => {
  const project = (rest: string): Files => ({ 'pyproject.toml': `[project]\nname = "a"\n${rest}` });
  const lock = (name: string, rest: string): Files => ({
    'uv.lock': `${samples.uv['uv.lock']}\n[[package]]\nname = "${name}"\n${rest}`,
  });
  const cases: [Files, Record<string, string>][] = [
    [project('dependencies = []'), {}],
    [project('dependancies = ["numpy"]'), { 'pyproject.toml': 'unknown' }],
    [{ 'composer.json': '{"requires": {"ext-a": "*"}}' }, { 'composer.json': 'unknown' }],
    [
      { ...installed('a', '1'), 'a-1.dist-info/direct_url.json': '{"dir_info":{"editable":true}}' },
      { a: 'unknown' },
    ],
    [
      {
        ...project('dependencies = ["b[c]"]'),
        ...lock(
          'b',
          `source.editable = "b"
optional-dependencies.c = [{ name = "pillow" }]
metadata.requires-dist = [{ name = "pillow", marker = "extra == 'c'", specifier = ">=12" }]`,
        ),
        'b/pyproject.toml': 'project.requires-python = ">=3.14"',
      },
      { pillow: 'conflict', Python: 'conflict' },
    ],
    [{ ...project(''), 'requirements/base.txt': 'numpy' }, { 'pyproject.toml': 'unknown' }],
    [
      {
        ...project('dependencies = []\n[tool.uv.workspace]\nmembers = ["b"]'),
        'b/pyproject.toml': 'project.dependencies = ["numpy"]',
      },
      { numpy: 'missing' },
    ],
    [
      {
        ...project('dependencies = ["b"]'),
        ...lock('b', 'source.editable = "b"'),
        'b/pyproject.toml': 'build-system.requires = ["maturin"]',
      },
      { b: 'unknown' },
    ],
    [
      {
        ...project('dependencies = ["pure[empty,added]"]'),
        ...lock('a', 'metadata.requires-dist = [{ name = "pure", extras = ["empty"] }]'),
      },
      { 'pure[added]': 'unchecked' },
    ],
    [
      project(
        'dependencies = ["pillow>=10"]\n[tool.uv.sources]\npillow.git = "https://example.com/fork"',
      ),
      { pillow: 'conflict' },
    ],
    [listing('pillow @ file:///pillow-11.1.0.tar.gz'), { pillow: 'built in' }],
    [listing('pillow  # C:\\\nnumpy'), { pillow: 'built in', numpy: 'missing' }],
    [
      {
        'pyproject.toml': `[tool.poetry.dependencies]
numpy = { platform = "darwin || linux", python = "3.12 || 3.13" }
scipy = { platform = "!=win32, != darwin" }
torch = { platform = "!=linux" }`,
      },
      { numpy: 'missing', scipy: 'missing' },
    ],
    [{ 'pyproject.toml': 'tool.poetry.group.main.dependencies.numpy = "*"' }, { numpy: 'missing' }],
    [
      { 'composer.json': '{"require": {"ext-a": "*"}, "provide": {"ext-a": "*"}}' },
      { 'ext-a': 'unknown' },
    ],
    [{ ...installed('a', '1'), 'b-1.0.tar.gz': '' }, { 'b-1.0.tar.gz': 'missing' }],
    [{ 'a.whl': zipSync({}) }, { libraries: 'unknown' }],
  ];
  for (const [files, statuses] of cases) assert.deepEqual(await statusesFor(files), statuses);
  const both = { ...project(''), ...listing('pillow') };
  assert.deepEqual(await statusesFor(both), { pillow: 'built in' });
  assert.match(await textFor(both, { path: 'pyproject.toml' }), /seem to be in requirements\.txt/);
});

test('an installed extra may exclude the built-in version', async () => {
  for (const [other, status] of [
    ['pillow', 'unknown'],
    ['absent', 'replaced'],
  ]) {
    const needs = ['pillow>=12', other].map((each) => `${each}; extra == "pil"`);
    const files = {
      ...installed('pillow', '12.0.0'),
      'a-1.dist-info/METADATA': ['Provides-Extra: pil', ...needs].join('\nRequires-Dist: '),
    };
    assert.deepEqual(await statusesFor(files), { pillow: status });
  }
});

test('what cannot be read is refused with its place', async () => {
  const cases: [Files, RegExp, string?][] = [
    [listing('a\n\npip install b'), /^requirements\.txt:3: "pip install b" is not a requirement; /],
    [listing('a=1.0'), /^requirements\.txt:1: "=1\.0" is not a range of versions; /],
    [listing('-r none.txt'), /:1: it includes "none\.txt", which does not exist; /],
    [listing('--requirment a'), /:1: pip has no option --requirment /],
    [
      { 'requirements.txt': Uint8Array.of(35, 0xe9) },
      /:1: there is a character that is not UTF-8; /,
    ],
    [{ 'pyproject.toml': '[project]\nname =' }, /^pyproject\.toml:2: /],
    [
      { 'pyproject.toml': 'project.dependencies = "a"' },
      /: project\.dependencies: expected a list$/,
    ],
    [
      { 'pyproject.toml': '[tool.black]', 'app/requirements.txt': '' },
      /name the file, such as app\/requirements\.txt$/,
    ],
    [
      { 'composer.json': '{"require": {"php": "latest"}}' },
      /: require\.php: "latest" is not a range/,
    ],
    [{ 'composer.json': '{,}' }, /^composer\.json: it is not JSON/],
    [{ 'cluster.json': '{"nodes": []}' }, /is not a file of Composer; /, 'cluster.json'],
    [{ 'pyvenv.cfg': '' }, /is a virtual environment; /],
    [
      { 'pyproject.toml': 'project.dependencies = [{ include-group = "a" }]' },
      /includes the group a, which does not exist; /,
    ],
    [{ Pipfile: '' }, /with "pipenv requirements"/],
    [{ 'a.whl': 'PK' }, /^a\.whl is not a wheel/],
    [{}, /^none\.txt: there is no such file$/, 'none.txt'],
  ];
  for (const [files, message, path = '.'] of cases)
    await assert.rejects(reportsFor(files, { path }), { name: 'ToolError', message });
});
