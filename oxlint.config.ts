import { defineConfig, type OxlintOverride } from 'oxlint';
import { hostRules } from './tools/lint/host-rules.ts';

/** The places where the shim's code runs, and what they have in common. */
const places = [
  'page',
  'worker',
  'service-worker',
  'nodejs',
  'sim',
  'server',
  'sharing',
  'stack',
  'prompt',
  'test-runners',
  'common',
];

/** The layers of the shim, places → wasi → abi, disk, net → host, and what each must not import. */
const layers = {
  host: ['abi', 'wasi', 'disk', 'net', ...places],
  abi: ['wasi', 'disk', 'net', ...places],
  disk: ['abi', 'wasi', 'net', ...places],
  net: ['abi', 'wasi', 'disk', ...places],
  wasi: places,
};

/** Top-level constants of the shim: whatever is written out as a number, a text or a pattern. */
const constant = ':matches(Program, ExportNamedDeclaration) > VariableDeclaration[kind="const"] >';
const literal = '/^(Literal|TemplateLiteral|UnaryExpression|BinaryExpression)$/';
const compound = '/^(Object|Array|New|TSAs|TSSatisfies)Expression$/';
const naming = [
  {
    selector: `${constant} VariableDeclarator[id.name=/[a-z]/][init.type=${literal}]`,
    message: 'A constant number, text or pattern is written in CAPITALS.',
  },
  {
    selector: `${constant} VariableDeclarator[id.name=/^[A-Z][A-Z0-9_]*$/][init.type=${compound}]`,
    message: 'A constant that is an object or a list is written in camelCase.',
  },
];

/** Calls without an expected error. A text in its place is only the assertion's message. */
const acceptsAnyError = [
  '[arguments.length=1]',
  '[arguments.1.name=/^(Error|undefined)$/]',
  '[arguments.1.raw=/^["\']/]',
  '[arguments.1.type="TemplateLiteral"]',
];
const anyError = [
  `CallExpression[callee.property.name=/^(throws|rejects)$/]:matches(${acceptsAnyError.join()})`,
  'CallExpression[callee.property.name="toThrow"][arguments.length=0]:not([callee.object.property.name="not"])',
].map((selector) => ({
  selector,
  message: 'Name the expected error, or a mistake in the test passes too.',
}));

const exitAdvice = 'It can deadlock: set process.exitCode, or use shim/src/nodejs/exit.ts.';

export default defineConfig({
  ignorePatterns: [
    ...['build/', '.toolchain/', 'shim/src/generated/', 'shim/dist/'],
    // Links into ports/.
    'examples/{gallery,leveldb,lmdb,sqlite}/',
  ],
  options: { typeAware: true, reportUnusedDisableDirectives: 'error' },
  plugins: ['oxc', 'import'],
  jsPlugins: [
    { name: 'eslint-js', specifier: 'oxlint-plugin-eslint' },
    './tools/lint/import-direction.ts',
  ],
  // Most rules; the others by name.
  categories: { correctness: 'error' },
  rules: {
    'backtab/import-direction': 'error',
    'import/no-cycle': 'error',
    'eslint-js/no-restricted-syntax': ['error', ...anyError],
    'no-array-constructor': 'error',
    'no-case-declarations': 'error',
    'no-empty': 'error',
    'no-fallthrough': 'error',
    'no-prototype-builtins': 'error',
    'no-redeclare': 'error',
    'no-regex-spaces': 'error',
    'no-unexpected-multiline': 'error',
    // Also those whose names begin with _.
    'no-unused-vars': [
      'error',
      { argsIgnorePattern: null, caughtErrorsIgnorePattern: null, varsIgnorePattern: null },
    ],
    'no-useless-assignment': 'error',
    'no-useless-constructor': 'error',
    'no-var': 'error',
    'prefer-const': 'error',
    'prefer-rest-params': 'error',
    'prefer-spread': 'error',
    'preserve-caught-error': 'error',
  },
  overrides: [
    {
      files: ['**/*.mjs'],
      globals: { console: 'readonly', process: 'readonly', TextDecoder: 'readonly' },
      rules: { 'getter-return': 'error', 'no-undef': 'error', 'no-unreachable': 'error' },
    },
    {
      files: ['**/*.ts'],
      plugins: ['typescript'],
      rules: {
        'typescript/ban-ts-comment': ['error', { minimumDescriptionLength: 10 }],
        'typescript/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
        'typescript/no-deprecated': 'error',
        'typescript/no-dynamic-delete': 'error',
        'typescript/no-empty-object-type': 'error',
        'typescript/no-explicit-any': 'error',
        'typescript/no-extraneous-class': 'error',
        // node:test's test() and suite() return promises that the runner itself awaits.
        'typescript/no-floating-promises': [
          'error',
          {
            allowForKnownSafeCalls: [
              { from: 'package', package: 'node:test', name: ['test', 'suite', 'describe', 'it'] },
            ],
          },
        ],
        'typescript/no-generated-empty-object-type': 'error',
        'typescript/no-invalid-void-type': 'error',
        'typescript/no-misused-promises': 'error',
        'typescript/no-mixed-enums': 'error',
        'typescript/no-namespace': 'error',
        'typescript/no-non-null-asserted-nullish-coalescing': 'error',
        'typescript/no-non-null-assertion': 'error',
        'typescript/no-require-imports': 'error',
        'typescript/no-unnecessary-boolean-literal-compare': 'error',
        'typescript/no-unnecessary-condition': 'error',
        'typescript/no-unnecessary-template-expression': 'error',
        'typescript/no-unnecessary-type-arguments': 'error',
        'typescript/no-unnecessary-type-assertion': 'error',
        'typescript/no-unnecessary-type-constraint': 'error',
        'typescript/no-unnecessary-type-conversion': 'error',
        'typescript/no-unnecessary-type-parameters': 'error',
        'typescript/no-unsafe-argument': 'error',
        'typescript/no-unsafe-assignment': 'error',
        'typescript/no-unsafe-call': 'error',
        'typescript/no-unsafe-class-instance-assignment': 'error',
        'typescript/no-unsafe-enum-assignment': 'error',
        'typescript/no-unsafe-enum-comparison': 'error',
        'typescript/no-unsafe-function-type': 'error',
        'typescript/no-unsafe-member-access': 'error',
        'typescript/no-unsafe-return': 'error',
        // None is an Error on purpose: capturing a stack costs more than the calls they end.
        'typescript/only-throw-error': [
          'error',
          { allow: [{ from: 'file', name: ['Trap', 'WitError', 'Mismatch'] }] },
        ],
        'typescript/prefer-literal-enum-member': 'error',
        'typescript/prefer-promise-reject-errors': 'error',
        'typescript/prefer-reduce-type-parameter': 'error',
        'typescript/prefer-return-this-type': 'error',
        'typescript/related-getter-setter-pairs': 'error',
        'typescript/require-await': 'error',
        'typescript/restrict-plus-operands': [
          'error',
          {
            allowAny: false,
            allowBoolean: false,
            allowNullish: false,
            allowNumberAndString: false,
            allowRegExp: false,
          },
        ],
        'typescript/return-await': ['error', 'error-handling-correctness-only'],
        'typescript/switch-exhaustiveness-check': [
          'error',
          { considerDefaultExhaustiveForUnions: true },
        ],
        'typescript/unified-signatures': 'error',
        'typescript/use-unknown-in-catch-callback-variable': 'error',
      },
    },
    {
      files: ['shim/src/**/*.ts'],
      plugins: ['typescript'],
      rules: {
        // One import a module, types marked in it; `import type` where there is nothing else.
        'no-duplicate-imports': 'error',
        'typescript/no-import-type-side-effects': 'error',
      },
    },
    {
      files: ['shim/src/**/*.ts'],
      // The named files are older than their place in the shim.
      excludeFiles: [
        '**/*.test.ts',
        '**/testing/**',
        'shim/src/server/{installation,spare,tree}.ts',
        'shim/src/test-runners/native-clients/{mariadb,option-files}.ts',
      ],
      rules: {
        'eslint-js/no-restricted-syntax': ['error', ...naming],
      },
    },
    {
      files: ['{builder,cli,ports,sdk,shim}/**'],
      // In a worker, it ends only the thread.
      excludeFiles: ['**/*.test.*', '**/{tests,*testing}/**', 'cli/src/sim/debug/worker.ts'],
      rules: {
        'no-restricted-properties': [
          'error',
          { object: 'process', property: 'exit', message: exitAdvice },
        ],
        'eslint-js/no-restricted-imports': [
          'error',
          ...['process', 'node:process'].map((name) => ({
            name,
            importNames: ['exit'],
            message: exitAdvice,
          })),
        ],
      },
    },
    {
      // These tests use components and earlier releases, whose types are known only when they run.
      files: ['tests/compatibility/*.ts', 'tests/languages/interfaces/*.ts'],
      plugins: ['typescript'],
      rules: {
        'typescript/no-unsafe-argument': 'off',
        'typescript/no-unsafe-assignment': 'off',
        'typescript/no-unsafe-call': 'off',
        'typescript/no-unsafe-member-access': 'off',
        'typescript/no-unsafe-return': 'off',
      },
    },
    ...hostRules(naming),
    ...Object.entries(layers).map(([layer, forbidden]): OxlintOverride => ({
      files: [`shim/src/${layer}/**/*.ts`],
      excludeFiles: ['**/*.test.ts'],
      rules: {
        'no-restricted-imports': [
          'error',
          {
            patterns: forbidden.map((name) => ({
              // wasi/ has a folder `server` of its own.
              group: [`../**/${name}/*`, `../**/${name}/**`],
              message: `${layer}/ must not import ${name}/ (see docs/internals/structure.md).`,
            })),
          },
        ],
      },
    })),
  ],
});
