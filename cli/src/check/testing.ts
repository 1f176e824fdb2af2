/** Checks projects that are given as texts, against made-up packages. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import type { BuiltIn } from './built-in.ts';
import type { Report } from './findings.ts';
import type { Parts } from './pyproject.ts';
import { reportsOf } from './reports.ts';

/** Contents by relative path. */
export type Files = Readonly<Record<string, string | Uint8Array>>;

const mapOf = (table: Record<string, string>): Map<string, string> =>
  new Map(Object.entries(table));

/** A Python with one library, and a larger package beside it. */
export const plain: BuiltIn = {
  package: '@backtab/python-3.13',
  directory: 'package',
  language: 'Python',
  version: '3.13.5',
  libraries: mapOf({ psycopg2: '2.9.10', 'psycopg2-binary': '2.9.10' }),
  supported: mapOf({}),
  modules: ['psycopg2'],
  wider: mapOf({ psycopg2: '==2.9.*', 'psycopg2-binary': '==2.9.*' }),
  inFull: ['greenlet', 'pillow', 'psycopg', 'pydantic-core'],
};

/** That larger package. */
export const full: BuiltIn = {
  ...plain,
  package: '@backtab/python-3.13-full',
  libraries: mapOf({ pillow: '11.1.0', 'pydantic-core': '2.46.5', 'rpds-py': '0.21.0' }),
  supported: mapOf({ psycopg: 'libpq' }),
  modules: ['PIL', 'pydantic_core', 'rpds'],
  inFull: [],
};

const php: BuiltIn = {
  ...plain,
  package: '@backtab/php-8.4',
  language: 'PHP',
  version: '8.4.29',
  libraries: mapOf({ php: '8.4.29', 'ext-pdo': '8.4.29', 'ext-gd': '8.4.29', 'lib-pcre': '10.44' }),
  inFull: ['ext-intl'],
};

/** Writes files below a directory. */
export function writeFiles(directory: string, files: Files): void {
  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), contents);
  }
}

/** What to check, and against which Python. */
export interface Settings extends Partial<Parts> {
  readonly path?: string;
  readonly python?: BuiltIn;
}

/** Resolves to the reports of a folder with these files. They name the files by their relative paths. */
export async function reportsFor(files: Files, settings: Settings = {}): Promise<Report[]> {
  const { path = '.', python = full, extras = [], groups = [] } = settings;
  const [directory, before] = [mkdtempSync(join(tmpdir(), 'backtab-check-')), process.cwd()];
  try {
    writeFiles(directory, files);
    // The fuzzer runs in a worker, which cannot change it.
    if (isMainThread) process.chdir(directory);
    const builtInFor = (language: string): BuiltIn => (language === 'PHP' ? php : python);
    return await reportsOf(isMainThread ? path : join(directory, path), {
      extras,
      groups,
      builtInFor,
    });
  } finally {
    if (isMainThread) process.chdir(before);
    rmSync(directory, { recursive: true });
  }
}

/** Resolves to the status of each library, which can also be `unchecked`. */
export async function statusesFor(
  files: Files,
  settings?: Settings,
): Promise<Record<string, string>> {
  const reports = await reportsFor(files, settings);
  return Object.fromEntries(
    reports.flatMap(({ findings, unchecked }) => [
      ...unchecked.map((name) => [name, 'unchecked'] as const),
      ...findings.map(({ name, status }) => [name, status] as const),
    ]),
  );
}

/** The files of an installed library, with its metadata. It is binary if it has a `.so` file. */
export function installed(
  name: string,
  version: string,
  files: Files = {},
  needs: readonly string[] = [],
): Files {
  const folder = `${name}-${version}.dist-info`;
  const paths = Object.keys(files);
  const tag = paths.some((path) => path.endsWith('.so'))
    ? 'cp313-cp313-linux_x86_64'
    : 'py3-none-any';
  const headers = [
    `Name: ${name}`,
    `Version: ${version}`,
    ...needs.map((each) => `Requires-Dist: ${each}`),
  ];
  return {
    ...files,
    [`${folder}/METADATA`]: `Metadata-Version: 2.1\n${headers.join('\n')}\n`,
    [`${folder}/WHEEL`]: `Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: ${tag}\n`,
    [`${folder}/RECORD`]: paths.map((path) => `${path},,\n`).join(''),
  };
}

/** An entry of `uv.lock`, with a wheel for each tag. */
export const uvPackage = (name: string, version: string, tags: string[], rest = ''): string => `
[[package]]
name = "${name}"
version = "${version}"
source = { registry = "https://example.com/simple" }
wheels = [${tags.map((tag) => `{ url = "https://example.com/a-${version}-${tag}.whl" }`).join()}]
${rest}`;

/** Tags of wheels. */
export const [PURE, BINARY] = ['py3-none-any', 'cp313-cp313-manylinux_2_17_x86_64'];

/** A project of each kind that uses most of its format. The fuzzer starts from them too. */
export const samples = {
  pip: {
    'requirements.txt': String.raw`# Größe
--index-url https://example.com/simple
--no-binary=:all:
-r requirements/base.txt  # and more
--constraint="pins.txt"
RPDS_py == 0.21 \
    --hash=sha256:00 \
    --hash=sha256:11
    # via jsonschema
numpy ; sys_platform == "win32" or (python_version < '3.9' and os.name == 'posix')
Py.YAML_ok[a, B] (>=1,<2,) ; python_version >= "3.9"
-e git+https://example.com/lxml.git@v1#egg=lxml
tool @ https://example.com/a;b/tool-1.0-cp313-cp313-linux_x86_64.whl ; os_name == "posix"
./wheels/six-1.17.0-py2.py3-none-any.whl
-e ./local[fast]
git+https://example.com/nameless.git
`,
    'requirements/base.txt': '-r../requirements.txt\nPillow>=10\n',
    'pins.txt': 'pillow<11\nscipy==1\n',
    'local/pyproject.toml': '[project]\nname = "local"\noptional-dependencies.fast = ["orjson"]\n',
  },
  uv: {
    'pyproject.toml': `[project]
name = "shop"
requires-python = ">=3.12"
dependencies = ["web[fast]>=1", "pillow>=10", "stale>=2"]
optional-dependencies = { all = ["shop[plot]"], plot = ["numpy"] }
[dependency-groups]
Dev_Tools = [{ include-group = "lint" }]
lint = ["orjson", { include-group = "dev-tools" }]
`,
    'uv.lock': [
      'version = 1',
      uvPackage(
        'web',
        '1.0',
        [PURE],
        `dependencies = [{ name = "pure" }, { name = "pydantic" }, { name = "source" }, { name = "windows", marker = "sys_platform == 'win32'" }]
optional-dependencies = { fast = [{ name = "both" }, { name = "native" }], slow = [{ name = "windows" }] }`,
      ),
      uvPackage('pure', '1.0', [PURE], `resolution-markers = ["python_full_version >= '3.13'"]`),
      uvPackage('pure', '2.0', [BINARY], `resolution-markers = ["python_full_version >= '3.14'"]`),
      uvPackage('pydantic', '2.9.2', [PURE], 'dependencies = [{ name = "pydantic-core" }]'),
      uvPackage('pydantic-core', '2.23.4', [BINARY]),
      uvPackage('both', '1.0', [BINARY, PURE]),
      uvPackage('source', '1.0', []),
      uvPackage('stale', '1.0', [PURE]),
      ...['native', 'windows'].map((name) => uvPackage(name, '1.0', [BINARY])),
      uvPackage('pillow', '12.0.0', [BINARY]),
    ].join(''),
  },
  poetry: {
    'pyproject.toml': `[tool.poetry.dependencies]
python = "~3.12"
Pillow = [{ version = "^9", python = "<3.13" }, { version = "^11.0", python = "3.13" }]
schema = { version = "*", extras = ["Fast"] }
numpy = { version = "^2", optional = true }
scipy = { version = "1.14", platform = "darwin" }
[tool.poetry.extras]
plot = ["numpy"]
[tool.poetry.group.dev.dependencies]
orjson = ">= 3, < 4"
`,
    'poetry.lock': `[[package]]
name = "schema"
version = "4.0"
python-versions = ">=3.8"
files = [{ file = "schema-4.0-${PURE}.whl" }]
dependencies = { rpds-py = ">=0.25", native = { version = "*", optional = true, markers = 'extra == "fast"' }, unused = { version = "*", optional = true } }
extras = { fast = ["native (>=1)"] }
[[package]]
name = "native"
version = "1.0"
[metadata.files]
native = [{ file = "native-1.0-${BINARY}.whl" }]
`,
  },
  pylock: {
    'pylock.toml': `lock-version = "1.0"
environments = ["sys_platform == 'win32'", "sys_platform == 'linux'"]
requires-python = ">=3.12"
extras = ["plot"]
dependency-groups = ["dev"]
default-groups = ["default"]
packages = [
  { name = "web", version = "1.0", wheels = [{ name = "web-1.0-${PURE}.whl", url = "https://example.com/1" }] },
  { name = "native", marker = "'default' in dependency_groups", wheels = [{ path = "a-1-${BINARY}.whl" }] },
  { name = "charts", marker = "'Plot' in extras", archive.url = "https://example.com/a-1-${BINARY}.whl?a" },
  { name = "charts", marker = "'plot' not in extras", archive.path = "a-1-${PURE}.whl" },
  { name = "source", marker = "'dev' in dependency_groups", requires-python = "<3.13", sdist.path = "a.tar.gz" },
  { name = "numpy", marker = "sys_platform == 'win32'" },
  { name = "pillow", vcs = { type = "git", url = "https://example.com/fork.git" } },
  { name = "rpds-py", version = "0.25.0" },
  { name = "pydantic", version = "2.9.2", wheels = [{ path = "a-1-${PURE}.whl" }] },
  { name = "pydantic-core", version = "2.23.4" },
  { name = "local", directory = { path = "libs", subdirectory = "local" } },
]
`,
    'libs/local/pyproject.toml': '[project]\nname = "local"\n',
  },
  composer: {
    'composer.json': JSON.stringify({
      require: {
        php: '^7.4 || ~8.1',
        'ext-PDO': '*',
        'ext-intl': '*',
        'lib-pcre': '>=10',
        'lib-gd-libpng': '*',
        'composer-runtime-api': '^2',
        'a/web': '^1.0',
        'a/stale': '^2',
        'a/part': '*',
      },
      'require-dev': { 'ext-xdebug': '*' },
      config: { platform: { 'ext-intl': '1' } },
    }),
    'composer.lock': JSON.stringify({
      packages: [
        {
          name: 'a/web',
          version: 'v1.2.0',
          require: { php: '8.1 - 8.3', 'php-64bit': '*', 'ext-mbstring': '*' },
          replace: { 'a/part': 'self.version' },
        },
        { name: 'a/polyfill', version: '1.0.0', require: [], provide: { 'ext-mbstring': '*' } },
        { name: 'a/stale', version: '1.0.0' },
      ],
      'packages-dev': [{ name: 'a/test', version: 'dev-main', conflict: { 'ext-gd': '<9' } }],
    }),
  },
} as const satisfies Record<string, Files>;
