/** The files of pip, Poetry 2 and PEP 751 mean what they mean to those tools. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linesOf } from './findings.ts';
import { reportsFor, samples, statusesFor, type Settings } from './testing.ts';

test("pip's options can be abbreviated, and can share a line", async () => {
  const check = (line: string) =>
    statusesFor({
      'requirements.txt': `pillow\n${line}`,
      'a -b.txt': 'pillow<11',
      'c.txt': 'numpy',
    });
  for (const line of [
    '--extra-index https://example.com',
    '--i=x --trusted x',
    '--pre',
    '--only :all:',
    '--cons c.txt',
  ])
    assert.deepEqual(await check(line), { pillow: 'built in' }, line);
  for (const line of [
    '--requirem c.txt',
    '--no-i -r c.txt --pre',
    'numpy --ha=sha256:0',
    'numpy --config-settings --build-option=a -C --b=c',
    'numpy --global-option --no-user-cfg',
    '--ed ./a#egg=numpy --conf a=b',
  ])
    assert.deepEqual(await check(line), { pillow: 'built in', numpy: 'missing' }, line);
  assert.deepEqual(await check('--cons="a -b.txt"'), { pillow: 'conflict' });
  await assert.rejects(
    check('--require c.txt'),
    /:2: --require can mean --require-hashes or --requirement; /,
  );
  await assert.rejects(check('--pre --extra-index-urls x'), /no option --extra-index-urls /);
});

test("beside standard lists, Poetry's tables only add details", async () => {
  const [main, extra] = [
    'project.dependencies = ["pillow"]',
    'project.optional-dependencies.ml = ["numpy"]',
  ];
  const table = 'tool.poetry.dependencies';
  const [pillow, numpy] = [{ pillow: 'built in' }, { numpy: 'missing' }];
  const cases: [string[], object, Settings?][] = [
    [[main, extra, `${table}.NumPy.source = "cpu"`], pillow],
    [[extra, `${table}.numpy.source = "cpu"`], {}],
    [[extra, `${table}.numpy.source = "cpu"`], numpy, { extras: ['ml'] }],
    [[main, `${table}.numpy = "*"`], pillow],
    [[main, `${table}.Pillow = "^10"`], { pillow: 'conflict' }],
    [[main, `${table}.pillow.git = "https://example.com/a.git"`], { pillow: 'conflict' }],
    [[main, `${table}.pillow.platform = "darwin"`], {}],
    [
      [
        `project.dependencies = ["numpy; sys_platform == 'linux'"]`,
        `${table}.numpy.platform = "darwin"`,
      ],
      numpy,
    ],
    [[`project.dependencies = ["numpy; os_name == 'nt'"]`, `${table}.numpy.source = "cpu"`], {}],
    [
      [
        main,
        'project.dynamic = ["optional-dependencies"]',
        `${table}.numpy.markers = "extra == 'ml'"`,
      ],
      { ...pillow, ...numpy },
      { extras: ['ml'] },
    ],
    [['project.dependencies = []', `${table}.numpy = "*"`], numpy],
    [['project.dynamic = ["dependencies"]', extra, `${table}.pillow = "*"`], pillow],
    [
      [
        'dependency-groups.Dev = ["pillow"]',
        'tool.poetry.group.dev.dependencies = { pillow = "^10", numpy = "*" }',
        `${table} = {}`,
      ],
      { pillow: 'conflict' },
      { groups: ['dev'] },
    ],
  ];
  for (const [lines, expected, settings] of cases) {
    const text = lines.join('\n');
    assert.deepEqual(await statusesFor({ 'pyproject.toml': text }, settings), expected, text);
  }
});

test('malformed versions of Python in poetry.lock allow all', async () => {
  for (const value of ['">=3.6, <4 or so"', '">=\'2.7\'"', '3']) {
    const lock = samples.poetry['poetry.lock'].replace('">=3.8"', value);
    assert.deepEqual(
      await statusesFor({ ...samples.poetry, 'poetry.lock': lock }),
      await statusesFor(samples.poetry),
    );
  }
});

const { 'pylock.toml': pylock, ...local } = samples.pylock;
const locked = {
  native: 'missing',
  pillow: 'conflict',
  'rpds-py': 'unknown',
  'pydantic-core': 'conflict',
};

test('a pylock file is checked by itself, with its extras and groups', async () => {
  for (const name of ['pylock.toml', 'pylock.web.toml'])
    for (const path of ['.', name])
      assert.deepEqual(await statusesFor({ ...local, [name]: pylock }, { path }), locked);
  assert.deepEqual(await statusesFor(samples.pylock, { extras: ['PLOT'], groups: ['dev'] }), {
    ...locked,
    charts: 'missing',
    source: 'unknown',
    Python: 'conflict',
  });
  const withGraph = pylock.replace(
    '"web",',
    '"web", dependencies = [{ name = "native" }, { name = "numpy" }],',
  );
  const text = (await reportsFor({ ...local, 'pylock.toml': withGraph }))
    .flatMap(linesOf)
    .join('\n');
  assert.match(text, /native .*\(for web\).*\nNot included: --extra plot, --group dev\./);
});

test("pylock.toml completes a project's file, unless another lock file does", async () => {
  const files = { ...samples.pylock, 'requirements.txt': 'web\nadded\nrpds-py', 'docs.txt': 'web' };
  assert.deepEqual(await statusesFor(files), {
    ...locked,
    added: 'unchecked',
    'rpds-py': 'replaced',
  });
  assert.deepEqual(await statusesFor(files, { path: 'docs.txt' }), { web: 'unchecked' });
  assert.deepEqual(
    await statusesFor({ ...samples.pylock, ...samples.uv }),
    await statusesFor(samples.uv),
  );
});

test('a pylock file that cannot be installed does not pass', async () => {
  const check = (from: string, to: string) =>
    statusesFor({ 'pylock.toml': pylock.replace(from, to) });
  assert.deepEqual(await check('linux', 'darwin'), { 'pylock.toml': 'unknown' });
  await assert.rejects(check('"1.0"', '"2.0"'), /lock-version: only the format 1 /);
  await assert.rejects(check('"native"', '"Web"'), /packages\.1: two releases of web /);
  await assert.rejects(check('in extras', '== extras'), /packages\.2\.marker: /);
});
